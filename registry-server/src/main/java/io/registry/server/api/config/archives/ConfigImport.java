package io.registry.server.api.config.archives;

import io.registry.api.model.ServiceKey;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryAccess;
import io.registry.server.api.config.history.ChangeSetCalls;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.BulkChange;
import io.registry.server.core.config.BulkChange.Policy;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Param;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Subject;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imports a {@link ConfigArchive}. All of it is validated before the first change set.
 *
 * <p><b>Threading</b>: belongs to one call, and blocks its thread.
 */
public final class ConfigImport {
    public static final Param<String> NAMESPACE =
            Param.text("namespace", "The namespace to import into; overrides tenant and namespaceId.");
    public static final Param<String> POLICY = Param.text(
            "policy",
            "If an imported entry exists: ABORT (the default) writes nothing, SKIP keeps it, and OVERWRITE replaces it.");

    public static final Param.Given<Boolean> SKIP_INVALID = Param.bool(
                    "skipInvalid",
                    "Reports entries that cannot be stored as unrecognized, and imports the others. Otherwise nothing is written.")
            .orElse(false);

    public static final Param.Given<Boolean> STRICT = Param.bool(
                    "strict",
                    "Answers 409 if the policy ABORT refuses. Without skipInvalid, also answers 400 if a file is no entry.")
            .orElse(false);

    public static final Param<String> TOKEN = Param.text(
            "token",
            "That of a preview. Equal entries then count as skipped, and the result has changeSetIds."
                    + " If the preview is out of date, the status is 409.");

    /** All entries of the namespace that an import names. */
    public static final Subject TARGET =
            call -> Resource.of(new ConfigKey(namespace(call), Resource.ALL, Resource.ALL));

    /** In the form of Nacos, which omits what is empty. */
    public record Report(
            int succCount,
            int skipCount,
            @Nullable List<Name> failData,
            @Nullable List<Name> skipData,
            @Nullable Integer unrecognizedCount,
            @Nullable List<Unrecognized> unrecognizedData,
            @Nullable List<String> changeSetIds) {}

    private record Name(String dataId, String group) {}

    private record Unrecognized(String itemName) {}

    private final ConfigCalls calls;
    private final AccessPolicy access;
    private final HttpCall call;

    public ConfigImport(ConfigCalls calls, AccessPolicy access, HttpCall call) {
        this.access = access;
        this.calls = calls;
        this.call = call;
    }

    private static String namespace(HttpCall call) {
        String agreed = call.params().get(ConfigParams.NAMESPACE);
        // A field of the form also counts behind a blank parameter of the query.
        Upload upload = new Upload(call);
        if (call.params().has(NAMESPACE) && call.params().dialect() == NacosDialect.V1) {
            return ConfigNames.namespace(upload.text(NAMESPACE, ServiceKey.DEFAULT_NAMESPACE));
        }
        String other = ConfigParams.tenantWins(call.params()) ? agreed : upload.text(ConfigParams.NAMESPACE_ID, agreed);
        return ConfigNames.namespace(upload.text(NAMESPACE, upload.text(ConfigParams.TENANT, other)));
    }

    private static Policy policy(String text) {
        return Arrays.stream(Policy.values())
                .filter(policy -> policy.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() ->
                        Fault.badParameter(POLICY.name(), UntrustedText.sanitize(text), "ABORT, SKIP or OVERWRITE"));
    }

    public Report run() {
        Upload upload = new Upload(call);
        Policy policy = policy(upload.text(POLICY, Policy.ABORT.name()));
        boolean lenient = call.params().get(SKIP_INVALID);
        ConfigArchive archive = read(lenient);
        EntryAccess.authorize(access, call, Rule.OPERATE, archive.entries().keySet());
        if (call.params().get(STRICT) && !lenient && !archive.unrecognized().isEmpty()) {
            throw Fault.badParameter(
                    "file",
                    UntrustedText.sanitize(archive.unrecognized().iterator().next()),
                    "an entry named group/dataId that agrees with the metadata, or skipInvalid=true");
        }
        return store(policy, archive, WriteAction.IMPORT);
    }

    public ImportPreview preview(ArchiveSyntax syntax) {
        ConfigOperator configuration = calls.configuration();
        ConfigArchive archive = read(true);
        EntryAccess.authorize(access, call, Rule.INSPECT, archive.entries().keySet());
        call.await(configuration.catchUp());
        return ImportPreview.of(archive, configuration, call.origin()).with(syntax.check(archive));
    }

    private ConfigArchive read(boolean lenient) {
        Upload upload = new Upload(call);
        return ConfigArchive.read(
                upload.file(), namespace(call), calls.configuration().checks()::check, lenient);
    }

    /** Stores copies of entries as if they came from an archive. They must have been checked. */
    Report copy(Map<ConfigKey, Draft> entries) {
        return store(
                policy(new Upload(call).text(POLICY, Policy.ABORT.name())),
                ConfigArchive.of(entries),
                WriteAction.CLONE);
    }

    private Report store(Policy policy, ConfigArchive archive, WriteAction action) {
        String token = call.params().get(TOKEN);
        if (token != null && policy == Policy.ABORT) {
            throw POLICY.refusal(policy.name(), "SKIP or OVERWRITE beside a token");
        }
        call.await(calls.configuration().catchUp());
        BulkChange.Imported result = bulk(calls, access, call, action).store(archive.entries(), policy, token);
        if (call.params().get(STRICT) && !result.failed().isEmpty()) {
            ConfigKey first = result.failed().get(0);
            String text = "existing entries: " + result.failed().size() + ", such as " + first.group() + "/"
                    + first.dataId() + "; written: " + result.stored()
                    + " (expected: none that exists, or policy SKIP or OVERWRITE)";
            throw new RejectedRequest(
                    call.params().dialect() == NacosDialect.V1
                            ? Response.text(409, text)
                            : ResultBody.error(409, ResultBody.Code.CONFLICT, text));
        }
        List<Unrecognized> files = Stream.concat(archive.unrecognized().stream(), archive.invalid().keySet().stream())
                .map(name -> new Unrecognized(UntrustedText.sanitize(name)))
                .toList();
        return new Report(
                result.stored(),
                result.skipped().size(),
                names(result.failed()),
                names(result.skipped()),
                files.isEmpty() ? null : files.size(),
                files.isEmpty() ? null : files,
                token == null || result.changeSetIds().isEmpty() ? null : result.changeSetIds());
    }

    /** Returns a change whose sets are authorized, audited and awaited as those of this call. */
    static BulkChange bulk(ConfigCalls calls, AccessPolicy access, HttpCall call, WriteAction action) {
        ChangeSetCalls sets = new ChangeSetCalls(calls, access);
        return new BulkChange(
                calls.configuration(),
                call.origin(),
                set -> call.await(sets.apply(sets.check(call, set.doing(action), Rule.OPERATE), calls.auditor(call))));
    }

    private static @Nullable List<Name> names(Collection<ConfigKey> keys) {
        return keys.isEmpty()
                ? null
                : keys.stream().map(key -> new Name(key.dataId(), key.group())).toList();
    }
}
