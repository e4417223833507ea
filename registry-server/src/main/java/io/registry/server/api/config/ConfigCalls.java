package io.registry.server.api.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.audit.WriteOutcomes;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.persistent.ConfigEntry;
import io.registry.server.core.persistent.ConfigKey;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration operations that all API versions share.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the Raft log commits.
 */
final class ConfigCalls {

    static final Param<String> CONTENT =
            Param.text("content", "The text of the entry.").untrimmed();
    static final Param<String> TAG = Param.text("tag", "Not offered: a read finds no entry, and a write is rejected.");
    static final Param.Given<String> MESSAGE = Param.text(
                    "message", "The reason for the change, in up to 1,024 characters. The history shows it.")
            .orElse("");

    private static final Param<String> CAS = Param.text(
            "casMd5",
            "Changes the entry only if its text has this MD5; also as a header. An absent entry passes any condition.");
    private static final Param<String> CAS_HEADER = CAS.inHeader();

    /** The expected MD5 in the parameters, or the empty text. The header is declared with it. */
    static final ParamGroup<String> CONDITION =
            ParamGroup.of(params -> Objects.requireNonNullElse(params.get(CAS), ""), CAS, CAS_HEADER);

    // Some clients send a blank type and application for "not set".
    private static final Param<String> TYPE = Param.text(
            "type", "The format of the text, such as yaml or properties. Absent or blank, it stays as it is.");
    private static final Param<String> APPLICATION =
            Param.text("appName", "The application that the entry belongs to. Absent or blank, it stays as it is.");
    private static final Param.Given<Boolean> CLEAR_APPLICATION = Param.bool(
                    "clearAppName", "If true, the entry no longer belongs to an application.")
            .orElse(false);
    private static final Param.Given<String> DATA_KEY = Param.text(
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
    static final ParamGroup<ConfigOperator.Draft> DRAFT = ParamGroup.of(
            params -> new ConfigOperator.Draft(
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

    private static final Param.Given<Boolean> BETA =
            Param.bool("beta", "Not offered: true is rejected.").orElse(false);
    private static final Param<String> BETA_IPS = Param.text("betaIps", "Not offered: any value is rejected.");
    private static final Param<String> BETA_IPS_HEADER = BETA_IPS.inHeader();

    /** Whether the parameters ask for a text that only some clients get. The header is declared with them. */
    static final ParamGroup<Boolean> VARIANTS = ParamGroup.of(
            params -> params.get(TAG) != null || params.get(BETA_IPS) != null || params.get(BETA),
            TAG,
            BETA,
            BETA_IPS,
            BETA_IPS_HEADER);

    private static final Param<String> CAS_OF_BATCH = Param.text("casMd5", "Not offered: any value is rejected.");

    /** What a removal by ids rejects. */
    static final ParamGroup<Boolean> REMOVAL =
            ParamGroup.of(params -> params.get(CAS_OF_BATCH) != null, VARIANTS, CAS_OF_BATCH);

    private final ConfigOperator configuration;
    private final Consumer<? super RegistryEvent> record;

    /** Sends an audit event for each change to {@code record}. */
    ConfigCalls(ConfigOperator configuration, Consumer<? super RegistryEvent> record) {
        this.configuration = configuration;
        this.record = record;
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

    ConfigOperator configuration() {
        return configuration;
    }

    /** Returns the entry that a call names; null if there is none. */
    @Nullable
    ConfigEntry get(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        return call.params().get(TAG) == null ? configuration.get(key) : null;
    }

    void publish(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        checkPlain(call);
        ConfigOperator.Draft draft = call.params().get(DRAFT);
        String text = draft.text();
        // Typed clients switch on this code. Version 1 has none, and keeps the message of the core.
        if ((text == null || text.isBlank()) && !call.path().startsWith("/v1/")) {
            throw new RegistryException(ErrorCode.MISSING_PARAMETER, NacosDialect.V2.missing(CONTENT));
        }
        awaitWrite(call, key, () -> configuration.publish(call.origin(), key, draft, casMd5(call)));
    }

    private void awaitWrite(HttpCall call, ConfigKey key, Supplier<CompletionStage<@Nullable Void>> write) {
        try {
            call.await(audited(call, key, write.get()));
        } catch (RegistryException e) {
            throw e.code() == ErrorCode.ILLEGAL_STATE ? casFailed(call) : e;
        }
    }

    private static String casMd5(HttpCall call) {
        String parameter = call.params().get(CONDITION);
        String header = call.header(CAS_HEADER);
        if (header != null && !parameter.isEmpty() && !parameter.equals(header)) {
            throw CAS.refusal(parameter, "the same as in the header, or only one of them");
        }
        return header == null ? parameter : header;
    }

    /** Returns the error for a failed compare-and-set. Clients recognize it by its status. */
    private static RejectedRequest casFailed(HttpCall call) {
        String text = "caused: " + ConfigOperator.CAS_FAILED + ";";
        return new RejectedRequest(
                call.path().startsWith("/v1/")
                        ? Response.text(500, text)
                        : ResultBody.error(500, ResultBody.Code.CONFLICT, ConfigOperator.CAS_FAILED));
    }

    void remove(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        checkPlain(call);
        String md5 = casMd5(call);
        String message = call.params().get(MESSAGE);
        awaitWrite(call, key, () -> configuration.remove(call.origin(), key, md5, message));
    }

    /** Rejects a removal by ids that would do more than its caller asks for. */
    static void checkRemoval(HttpCall call) {
        checkPlain(call);
        if (call.params().get(REMOVAL) || call.header(CAS_HEADER) != null) {
            throw CAS.refusal("given", "none, since a removal by ids has no condition");
        }
    }

    /** Rejects tagged and beta writes, which would otherwise replace the entry for all clients. */
    private static void checkPlain(HttpCall call) {
        if (call.params().get(VARIANTS) || call.header(BETA_IPS_HEADER) != null) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "tag, beta or betaIps: given (expected: none of them, since an entry has one text for all here)");
        }
    }

    /** Audits a write when it ends, see {@link WriteOutcomes#audited}. */
    <T> CompletionStage<T> audited(HttpCall call, ConfigKey key, CompletionStage<T> write) {
        Origin origin = call.origin();
        String action = call.method() + " " + call.path();
        return WriteOutcomes.audited(
                write,
                key.toString(),
                detail -> record.accept(new RegistryEvent.Operated(origin, action, null, "", 0, detail)));
    }
}
