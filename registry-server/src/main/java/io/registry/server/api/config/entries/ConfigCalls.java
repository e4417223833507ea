package io.registry.server.api.config.entries;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.audit.WriteOutcomes;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.GrayOperator;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.config.WriteChecks;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.TwoWrites;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration operations that all API versions share.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the Raft log commits.
 */
public final class ConfigCalls {

    public static final Param<String> CONTENT =
            Param.text("content", "The text of the entry.").untrimmed().large();
    public static final Param<String> TAG =
            Param.text("tag", "Reads, publishes or removes the gray release of this tag.");
    private static final Param<String> OWN_MESSAGE =
            message("message", "The reason for the change, in up to 1,024 characters. The history shows it.");
    private static final Param<String> NACOS_MESSAGE = message(
                    "changeMessage", "Nacos's name for message. It is not trimmed, and has up to 512 characters.")
            .untrimmed()
            .where(text -> text.codePoints().count() <= 512, "at most 512 characters; message takes more");
    public static final ParamGroup<String> MESSAGE = ParamGroup.of(
            params -> params.sent(NACOS_MESSAGE) == null
                    ? Objects.requireNonNullElse(params.get(OWN_MESSAGE), "")
                    : Objects.requireNonNull(params.either(OWN_MESSAGE, NACOS_MESSAGE)),
            OWN_MESSAGE,
            NACOS_MESSAGE);

    private static final Param<String> CAS = Param.text(
            "casMd5",
            "Changes the entry only if its text has this MD5; also as a header. An absent entry passes any condition.");
    private static final Param<String> CAS_HEADER = CAS.inHeader();

    /** The expected MD5 in the parameters, or the empty text. The header is declared with it. */
    public static final ParamGroup<String> CONDITION =
            ParamGroup.of(params -> Objects.requireNonNullElse(params.get(CAS), ""), CAS, CAS_HEADER);

    // Some clients send a blank type for "not set".
    public static final Param<String> TYPE = Param.text(
            "type", "The format of the text, such as yaml or properties. Absent or blank, it stays as it is.");
    private static final Param<String> APPLICATION = Param.text(
                    "appName",
                    "The application that the entry belongs to. Absent, it stays as it is; blank removes it.")
            .orBlank();
    private static final Param.Given<Boolean> CLEAR_APPLICATION = Param.bool(
                    "clearAppName", "If true, the entry no longer belongs to an application.")
            .orElse(false);
    public static final Param.Given<String> DATA_KEY = Param.text(
                    "encryptedDataKey", "The key of a text that the client has encrypted. Send none with plain text.")
            .orElse("");
    private static final Param<String> DESCRIPTION = Param.text(
                    "desc", "The description. Absent, it stays as it is; blank removes it.")
            .orBlank();
    private static final Param<List<String>> TAGS = Param.text(
                    "configTags", "Tags, separated by commas. Absent, they stay as they are; blank removes them.")
            .orBlank()
            .map(ConfigOperator::tags);
    private static final Param<List<String>> TAGS_V1 = Param.text(
                    "config_tags", "Another name for configTags. In v1 it overrides that.")
            .orBlank()
            .map(ConfigOperator::tags);

    /** {@link #publish} reports a missing content. */
    public static final ParamGroup<Draft> DRAFT = ParamGroup.of(
            params -> new Draft(
                    params.get(CONTENT),
                    params.get(TYPE),
                    params.get(DATA_KEY),
                    application(params),
                    params.get(DESCRIPTION),
                    tags(params),
                    params.get(MESSAGE)),
            CONTENT.required(),
            TYPE,
            DATA_KEY,
            APPLICATION,
            CLEAR_APPLICATION,
            DESCRIPTION,
            TAGS,
            TAGS_V1,
            MESSAGE);

    /** Whether a call has anything for {@link #describe}. */
    static final ParamGroup<Boolean> METADATA = ParamGroup.of(
            params -> params.get(DESCRIPTION) != null || tags(params) != null, DESCRIPTION, TAGS, TAGS_V1);

    private static final Param.Given<Boolean> BETA = Param.bool(
                    "beta", "If true, a removal ends only the gray release named beta.")
            .orElse(false);
    private static final Param<String> BETA_IPS = Param.text(
            "betaIps",
            "Publishes only to clients with these addresses, separated by commas; also as a header. It wins over tag.");
    private static final Param<String> BETA_IPS_HEADER = BETA_IPS.inHeader();

    private static final Param<String> GRAY_NAME =
            Param.text("grayName", "Rejected, unless betaIps or tag names the same release.");

    /** Whether the parameters ask for a text that only some clients get. The header is declared with them. */
    public static final ParamGroup<Boolean> VARIANTS = ParamGroup.of(
            params -> params.get(TAG) != null
                    || params.get(BETA_IPS) != null
                    || params.get(BETA)
                    || params.get(GRAY_NAME) != null,
            GRAY_NAME,
            TAG,
            BETA,
            BETA_IPS,
            BETA_IPS_HEADER);

    private static final Param<String> CAS_OF_BATCH = Param.text("casMd5", "Not offered: any value is rejected.");

    /** What a removal by ids rejects. */
    public static final ParamGroup<Boolean> REMOVAL =
            ParamGroup.of(params -> params.get(CAS_OF_BATCH) != null, VARIANTS, CAS_OF_BATCH);

    private final ConfigOperator configuration;
    private final Consumer<? super RegistryEvent> record;

    /** Sends an audit event for each change to {@code record}. */
    public ConfigCalls(ConfigOperator configuration, Consumer<? super RegistryEvent> record) {
        this.configuration = configuration;
        this.record = record;
    }

    private static Param<String> message(String name, String description) {
        return Param.text(name, description).where(text -> !TwoWrites.isMarked(text), TwoWrites.UNMARKED);
    }

    private static @Nullable String application(Params params) {
        if (!params.get(CLEAR_APPLICATION)) {
            return params.get(APPLICATION);
        }
        params.refuse("none beside clearAppName=true", APPLICATION);
        return "";
    }

    private static @Nullable List<String> tags(Params params) {
        // In v1, Nacos's console sends the edited tags beside the configTags that it has read.
        List<String> edited = params.dialect() == NacosDialect.V1 ? params.get(TAGS_V1) : null;
        return edited != null ? edited : params.either(TAGS, TAGS_V1);
    }

    public ConfigOperator configuration() {
        return configuration;
    }

    /** Returns the plain text that an operator asks for, or that of the call's tag; null if there is none. */
    @Nullable
    ConfigEntry get(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        String tag = call.params().get(TAG);
        if (tag == null) {
            return configuration.get(key);
        }
        GrayRelease release = configuration.release(key, GrayRule.TAG_PREFIX + tag);
        return release == null ? null : release.entry();
    }

    /** Returns the text that the caller gets as a client; null if there is none. */
    ConfigTexts.@Nullable Served serve(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        GrayClient client = HttpClaims.of(call, tag(call));
        ConfigTexts.Served stored = configuration.serve(key, client);
        // The read that follows a long poll may reach any member. Nacos's SDKs name their version, and scripts do not.
        return call.header("Client-Version").isEmpty()
                ? stored
                : configuration.refreshes().due(key, client, null, stored);
    }

    private static String tag(HttpCall call) {
        return Objects.requireNonNullElse(call.params().get(TAG), "");
    }

    public void publish(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        GrayRule rule = GrayRules.ofNacos(betaIps(call), tag(call));
        // A beta without addresses must not become everybody's text.
        if (call.params().get(BETA) && (rule == null || !rule.isBeta())) {
            throw BETA.refusal(true, "betaIps beside it");
        }
        checkGrayName(call, rule == null ? "" : rule.name());
        publish(call, key, rule);
    }

    /** Publishes the base text, or with a rule a gray release. */
    public void publish(HttpCall call, ConfigKey key, @Nullable GrayRule rule) {
        Draft draft = draft(call);
        String text = draft.text();
        // Typed clients switch on this code. Version 1 has none, and keeps the message of the core.
        if ((text == null || text.isBlank()) && !call.path().startsWith("/v1/")) {
            throw Fault.REQUIRED.error(NacosDialect.V2.missing(CONTENT), CONTENT.name());
        }
        if (rule == null) {
            awaitWrite(call, key.toString(), configuration.publish(call.origin(), key, draft, casMd5(call)));
        } else {
            awaitWrite(
                    call,
                    key + " " + rule.brief(),
                    configuration.gray().publish(call.origin(), key, rule, draft, casMd5(call)));
        }
    }

    /** Nacos's SDKs, which name their version, send a blank application when their caller has given none. */
    public static Draft draft(HttpCall call) {
        Draft draft = call.params().get(DRAFT);
        boolean unset = "".equals(draft.application())
                && !call.params().get(CLEAR_APPLICATION)
                && !call.header("Client-Version").isEmpty();
        return unset ? draft.keepingApplication() : draft;
    }

    void describe(HttpCall call) {
        Params params = call.params();
        ConfigKey key = params.get(ConfigParams.KEY);
        if (!params.get(METADATA)) {
            throw Params.refusal("desc and configTags", "absent", "at least one of them");
        }
        awaitWrite(
                call,
                key.toString(),
                configuration.describe(call.origin(), key, params.get(DESCRIPTION), tags(params), params.get(MESSAGE)));
    }

    /** A call that was meant for one release must not change the entry for everybody. */
    private static void checkGrayName(HttpCall call, String named) {
        String name = call.params().get(GRAY_NAME);
        if (name != null && !name.equals(named)) {
            throw GRAY_NAME.refusal(name, "none here; /v3/admin/cs/config/gray takes it");
        }
    }

    private void awaitWrite(HttpCall call, String subject, CompletionStage<@Nullable Void> write) {
        try {
            await(call, subject, write);
        } catch (RegistryException e) {
            throw e.code() == ErrorCode.ILLEGAL_STATE ? casFailed(call) : e;
        }
    }

    /** Awaits and audits a write. */
    public void await(HttpCall call, String subject, CompletionStage<@Nullable Void> write) {
        try {
            call.await(audited(call, subject, write));
        } catch (RegistryException e) {
            throw e.getCause() instanceof GrayOperator.TooManyReleases
                            && !call.path().startsWith("/v1/")
                    ? new RejectedRequest(ResultBody.error(400, ResultBody.Code.TOO_MANY_GRAY_RELEASES, e.getMessage())
                            .because(Fault.of(e)))
                    : e;
        }
    }

    public static Precondition.Cas casMd5(HttpCall call) {
        return Precondition.ofCasMd5(headerOrParameter(call, CAS, CAS_HEADER));
    }

    private static String betaIps(HttpCall call) {
        return Objects.requireNonNullElse(headerOrParameter(call, BETA_IPS, BETA_IPS_HEADER), "");
    }

    public static @Nullable String headerOrParameter(HttpCall call, Param<String> param, Param<String> inHeader) {
        String parameter = call.params().get(param);
        String header = call.header(inHeader);
        if (header != null && parameter != null && !parameter.equals(header)) {
            throw param.refusal(parameter, "the same as in the header, or only one of them");
        }
        return header == null ? parameter : header;
    }

    /** Returns the error for a failed compare-and-set. Clients recognize it by its status. */
    private static RejectedRequest casFailed(HttpCall call) {
        String text = "caused: " + WriteChecks.CAS_FAILED + ";";
        return new RejectedRequest(
                call.path().startsWith("/v1/")
                        ? Response.text(500, text)
                        : ResultBody.error(500, ResultBody.Code.CONFLICT, WriteChecks.CAS_FAILED));
    }

    void remove(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        if (!betaIps(call).isEmpty()) {
            throw BETA_IPS.refusal("given", "none in a removal; beta=true ends the beta");
        }
        String tag = tag(call);
        checkGrayName(call, call.params().get(BETA) ? GrayRule.BETA : tag.isEmpty() ? "" : GrayRule.TAG_PREFIX + tag);
        if (call.params().get(BETA)) {
            call.params().refuse("none beside beta=true", TAG);
            stopBeta(call);
        } else if (!tag.isEmpty()) {
            stop(call, GrayRules.namesOfTag(tag), "tag=" + tag);
        } else {
            Precondition.Cas condition = casMd5(call);
            String message = call.params().get(MESSAGE);
            awaitWrite(call, key.toString(), configuration.remove(call.origin(), key, condition, message));
        }
    }

    public static boolean stopsBeta(HttpCall call) {
        return call.params().get(BETA);
    }

    public void stopBeta(HttpCall call) {
        stop(call, List.of(GrayRule.BETA), "grayName=" + GrayRule.BETA);
    }

    private void stop(HttpCall call, List<String> names, String which) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        Precondition.Cas condition = casMd5(call);
        String message = call.params().get(MESSAGE);
        awaitWrite(
                call,
                key + " " + which,
                configuration.gray().stopIfPresent(call.origin(), key, names, condition, message));
    }

    /** Rejects a removal by ids that would do more than its caller asks for. */
    public static void checkRemoval(HttpCall call) {
        refuseVariants(call, "none of them, since a removal by ids takes whole entries");
        if (call.params().get(REMOVAL) || call.header(CAS_HEADER) != null) {
            throw CAS.refusal("given", "none, since a removal by ids has no condition");
        }
    }

    public static void refuseVariants(HttpCall call, String expected) {
        if (call.params().get(VARIANTS) || call.header(BETA_IPS_HEADER) != null) {
            throw Params.refusal("tag, beta, betaIps or grayName", "given", expected);
        }
    }

    /** Audits a write when it ends, see {@link WriteOutcomes#audited}. */
    public <T> CompletionStage<T> audited(HttpCall call, ConfigKey key, CompletionStage<T> write) {
        return audited(call, key.toString(), write);
    }

    public <T> CompletionStage<T> audited(HttpCall call, String subject, CompletionStage<T> write) {
        return WriteOutcomes.audited(write, subject, auditor(call));
    }

    /** Returns what audits a detail of this call, also after it has ended. */
    public Consumer<String> auditor(HttpCall call) {
        Origin origin = call.origin();
        String action = call.method() + " " + call.path();
        return detail -> record.accept(new RegistryEvent.Operated(origin, action, null, "", 0, detail));
    }
}
