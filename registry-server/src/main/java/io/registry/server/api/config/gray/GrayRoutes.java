package io.registry.server.api.config.gray;

import io.registry.server.api.config.entries.Absence;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryOperations;
import io.registry.server.api.config.entries.GrayRow;
import io.registry.server.api.config.entries.LongTexts;
import io.registry.server.api.config.history.RollbackCalls;
import io.registry.server.api.config.history.RollbackRoutes;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.GrayParams;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.V1Result;
import io.registry.server.http.Watch;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gray releases: {@code /v3/admin/cs/config/gray}, and Nacos's calls that read and end a beta. */
public final class GrayRoutes {

    private static final Param.Given<String> NAME = GrayParams.NAME.required();
    private static final Param<String> CONTENT = Param.text("content", "The text. Absent, that of the release stays.")
            .untrimmed()
            .large();
    private static final Param.Given<String> GRAY_MD5 = Param.text(
                    "grayMd5",
                    "Promotes the release only if its text has this MD5. With it, a repeated call succeeds too.")
            .orElse("");
    private static final Precondition UNEDITED = new Precondition.Md5("unedited");
    private static final String CAS_INSTEAD = "none; here casMd5 is that of the release";
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    private static final Access READ = Access.inspect(ConfigParams.ENTRY);
    private static final Access WRITE = Access.configure(ConfigParams.ENTRY);

    private final ConfigCalls calls;
    private final ConfigOperator configuration;
    private final RollbackCalls rollbacks;
    private final LongTexts longTexts;
    private final AccessPolicy policy;

    public GrayRoutes(ConfigCalls calls, RollbackCalls rollbacks, LongTexts longTexts, AccessPolicy policy) {
        this.policy = policy;
        this.calls = calls;
        this.rollbacks = rollbacks;
        this.configuration = calls.configuration();
        this.longTexts = longTexts;
    }

    public void addTo(Routes routes) {
        routes.under("/v3/admin/cs/config/gray", READ)
                .get("", readOperation().costing(Cost.SMALL), Watch.LOCAL)
                .with(Access.browse(ConfigParams.ALL_ENTRIES))
                .get("/list", listOperation(), Watch.LOCAL)
                .with(WRITE)
                .put("", putOperation())
                .post("", new NacosGrayPublication(calls).operation())
                .delete("", RollbackCalls.healing(stopOperation()))
                .post("/promote", promoteOperation());
        routes.under(ConfigParams.ADMIN, READ).get("/beta", betaOperation(Absence.ADMIN));
        routes.under(ConfigParams.CONSOLE, READ).get("/beta", betaOperation(Absence.CONSOLE));
        routes.under(ConfigParams.V3, WRITE).delete("/beta", RollbackCalls.refuse(stopBetaOperation()));
    }

    private Operation readOperation() {
        return Operation.of(
                        "Returns the gray release of this name with its text, or code 20004. Without grayName, lists all of"
                                + " the entry; a client gets the first that matches it.",
                        this::read)
                .params(ConfigParams.KEY, GrayParams.NAME, ConfigParams.CONSISTENT)
                .returns(GrayRow.class)
                .returns(GrayRow[].class);
    }

    private Response read(HttpCall call) {
        ConfigParams.catchUpIfAsked(call, configuration);
        ConfigTexts texts = configuration.texts(call.params().get(ConfigParams.KEY));
        String name = call.params().get(GrayParams.NAME);
        if (name != null) {
            Response one = one(texts, name, RecordJson::success);
            if (one == null) {
                throw Fault.NO_RELEASE.error(
                        "Config gray version not found. grayName: " + name + " (expected: a gray release of "
                                + texts.key() + ")",
                        name);
            }
            return one;
        }
        List<GrayRelease> releases = texts.gray().all();
        long chars = releases.stream()
                .mapToLong(each -> each.entry().content().length())
                .sum();
        if (releases.size() > 1 && chars > PageBody.BYTES_MAX) {
            throw GrayParams.NAME.refusal(
                    "missing", "that of one release, since together they have " + chars + " characters");
        }
        return longTexts.encode(
                chars,
                () -> RecordJson.success(
                        releases.stream().map(each -> row(texts, each)).toList()));
    }

    private GrayRow row(ConfigTexts texts, GrayRelease release) {
        return GrayRow.of(
                texts.key(),
                release,
                texts.plain(),
                configuration.encryption().text(texts.key(), release.entry()),
                configuration.gray().replacesEdit(texts.key(), release));
    }

    private Operation listOperation() {
        return Operation.of("Lists the gray releases of a namespace, without their texts.", this::list)
                .params(ConfigParams.NAMESPACE, PAGING)
                .returns(Page.class, GrayRow.class);
    }

    private Response list(HttpCall call) {
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        var releases = configuration.gray().within(call.params().get(ConfigParams.NAMESPACE)).stream()
                .filter(each -> readable.test(each.getKey()))
                .toList();
        return ResultBody.success(PageBody.write(
                call.params().get(PAGING).of(releases),
                (each, body) -> body.rawValue(RecordJson.bytes(GrayRow.of(
                        each.getKey(),
                        each.getValue(),
                        configuration.get(each.getKey()),
                        null,
                        configuration.gray().replacesEdit(each.getKey(), each.getValue()))))));
    }

    private Operation putOperation() {
        return Operation.of(
                        "Starts a gray release, or changes its rule or text. casMd5 is that of the release; a conflict has status 409.",
                        this::put)
                .params(ConfigParams.KEY, NAME, CONTENT, GrayParams.RULE)
                .params(ConfigCalls.TYPE, ConfigCalls.DATA_KEY, ConfigCalls.CONDITION, ConfigCalls.MESSAGE)
                .carrying(configuration.textBytesMax())
                .returns(Boolean.class);
    }

    private Response put(HttpCall call) {
        Params params = call.params();
        ConfigKey key = params.get(ConfigParams.KEY);
        String name = params.get(NAME);
        GrayRule rule = params.get(GrayParams.RULE).orElse(null);
        String text = params.get(CONTENT);
        params.refuse(CAS_INSTEAD, GRAY_MD5);
        if (text == null) {
            params.refuse("none without content", ConfigCalls.TYPE, ConfigCalls.DATA_KEY);
        }
        if (rule == null && (text == null || !exists(call, key, name))) {
            throw Fault.NO_GRAY_RULE.error("addresses, labels or percent: missing (expected: one of them)");
        }
        var draft = new Draft(
                text,
                params.get(ConfigCalls.TYPE),
                params.get(ConfigCalls.DATA_KEY),
                null,
                null,
                null,
                params.get(ConfigCalls.MESSAGE));
        return await(
                call,
                rule == null ? "grayName=" + name : rule.brief(),
                configuration.gray().publish(call.origin(), key, name, rule, draft, ConfigCalls.casMd5(call)));
    }

    private boolean exists(HttpCall call, ConfigKey key, String name) {
        call.await(configuration.catchUp());
        return configuration.release(key, name) != null;
    }

    private Operation stopOperation() {
        return Operation.of(
                        "Stops a gray release, so that its clients go back. casMd5 is that of the release; a conflict has status 409.",
                        call -> rollbacks.stop(call, stopped(call.params())))
                .params(ConfigParams.KEY, NAME, ConfigCalls.CONDITION, ConfigCalls.MESSAGE)
                .returns(Boolean.class);
    }

    private static String stopped(Params params) {
        params.refuse(CAS_INSTEAD, GRAY_MD5);
        GrayParams.refuseRule(params, "none, since a stop ends the whole release; PUT narrows it");
        return params.get(NAME);
    }

    private Operation promoteOperation() {
        return Operation.of(
                        "Makes the text of a gray release the base text, and ends the release. A conflict has status 409."
                                + " Without casMd5, or with casMd5=unedited, an edit of the base text since the release began is one.",
                        this::promote)
                .params(ConfigParams.KEY, NAME, GRAY_MD5, ConfigCalls.MESSAGE)
                .params(RollbackRoutes.condition())
                .returns(Boolean.class);
    }

    private Response promote(HttpCall call) {
        Params params = call.params();
        GrayParams.refuseRule(params, "none, since a promotion reaches everybody; PUT widens a release");
        params.refuse(
                "none, since a promotion takes the text of the release",
                CONTENT,
                ConfigCalls.TYPE,
                ConfigCalls.DATA_KEY);
        String name = params.get(NAME);
        Precondition.Exact ofBase = RollbackRoutes.expectedMd5(call);
        return await(
                call,
                "grayName=" + name,
                configuration
                        .gray()
                        .promote(
                                call.origin(),
                                params.get(ConfigParams.KEY),
                                name,
                                Precondition.ofCasMd5(params.get(GRAY_MD5)),
                                ofBase.equals(UNEDITED) ? Precondition.ANY : ofBase,
                                params.get(ConfigCalls.MESSAGE)));
    }

    private Response await(HttpCall call, String release, CompletionStage<@Nullable Void> write) {
        calls.await(call, call.params().get(ConfigParams.KEY) + " " + release, write);
        return EntryOperations.TRUE;
    }

    private Operation betaOperation(Absence absence) {
        return absence.of(
                        "the gray release named beta",
                        "Config is not in beta.",
                        call -> beta(call, RecordJson::success))
                .params(ConfigParams.KEY)
                .returns(GrayRow.class);
    }

    public Response betaV1(HttpCall call) {
        return Objects.requireNonNullElseGet(beta(call, GrayRoutes::betaResult), () -> betaResult(null));
    }

    private static Response betaResult(@Nullable GrayRow row) {
        return Response.jsonUtf8(RecordJson.bytes(new V1Result<>(200, "query beta ok", row)));
    }

    private @Nullable Response beta(HttpCall call, Function<GrayRow, Response> response) {
        return one(configuration.texts(call.params().get(ConfigParams.KEY)), GrayRule.BETA, response);
    }

    /** Returns null if the entry has no such release. */
    private @Nullable Response one(ConfigTexts texts, String name, Function<GrayRow, Response> response) {
        GrayRelease release = texts.gray().named(name);
        return release == null
                ? null
                : longTexts.encode(release.entry().content().length(), () -> response.apply(row(texts, release)));
    }

    private Operation stopBetaOperation() {
        return Operation.of("Stops the gray release named beta, if there is one.", call -> {
                    calls.stopBeta(call);
                    return EntryOperations.TRUE;
                })
                .params(ConfigParams.KEY, ConfigCalls.CONDITION, ConfigCalls.MESSAGE)
                .returns(Boolean.class);
    }
}
