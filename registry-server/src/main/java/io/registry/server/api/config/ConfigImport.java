package io.registry.server.api.config;

import com.google.common.collect.Sets;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.event.Failures;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Param;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Subject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imports a {@link ConfigArchive}. All of it is validated before the first write, but without a
 * {@link #TOKEN} each entry is a write of its own.
 *
 * <p><b>Threading</b>: belongs to one call, and blocks its thread.
 */
final class ConfigImport {
    static final Param<String> NAMESPACE =
            Param.text("namespace", "The namespace to import into; overrides tenant and namespaceId.");
    static final Param<String> POLICY = Param.text(
            "policy",
            "If an imported entry exists: ABORT (the default) writes nothing, SKIP keeps it, and OVERWRITE replaces it.");

    static final Param.Given<Boolean> SKIP_INVALID = Param.bool(
                    "skipInvalid",
                    "Reports entries that cannot be stored as unrecognized, and imports the others. Otherwise nothing is written.")
            .orElse(false);

    static final Param.Given<Boolean> STRICT = Param.bool(
                    "strict",
                    "Answers 409 if the policy ABORT refuses. Without skipInvalid, also answers 400 if a file is no entry.")
            .orElse(false);

    static final Param<String> TOKEN = Param.text(
            "token",
            "That of a preview. Writes only the entries that change, in as few change sets as possible."
                    + " If the preview is out of date, the status is 409.");

    /** All entries of the namespace that an import names. */
    static final Subject TARGET = call -> Resource.of(new ConfigKey(namespace(call), Resource.ALL, Resource.ALL));

    // Concurrent writes share a flush of the log; these bounds leave room in it for other writers.
    private static final int PENDING_MAX = 64;
    private static final int PENDING_CHARS_MAX = 512 * 1024;

    /** What to do about an entry that exists. */
    private enum Policy {
        ABORT,
        SKIP,
        OVERWRITE
    }

    /** In the form of Nacos, which omits what is empty. */
    record Report(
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
    private final List<String> changeSetIds = new ArrayList<>();
    private final Queue<ConfigKey> written = new ConcurrentLinkedQueue<>();
    private final Queue<ConfigKey> existing = new ConcurrentLinkedQueue<>();

    ConfigImport(ConfigCalls calls, AccessPolicy access, HttpCall call) {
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
                        ConfigArchive.invalid(POLICY.name(), UntrustedText.sanitize(text), "ABORT, SKIP or OVERWRITE"));
    }

    Report run() {
        Upload upload = new Upload(call);
        Policy policy = policy(upload.text(POLICY, Policy.ABORT.name()));
        boolean lenient = call.params().get(SKIP_INVALID);
        ConfigArchive archive = read(lenient);
        ConfigBatches.authorize(access, call, Rule.OPERATE, archive.entries().keySet());
        if (call.params().get(STRICT) && !lenient && !archive.unrecognized().isEmpty()) {
            throw ConfigArchive.invalid(
                    "file",
                    UntrustedText.sanitize(archive.unrecognized().iterator().next()),
                    "an entry named group/dataId that agrees with the metadata, or skipInvalid=true");
        }
        return store(policy, archive);
    }

    ImportPreview preview(ArchiveSyntax syntax) {
        ConfigOperator configuration = calls.configuration();
        ConfigArchive archive = read(true);
        ConfigBatches.authorize(access, call, Rule.INSPECT, archive.entries().keySet());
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
        return store(policy(new Upload(call).text(POLICY, Policy.ABORT.name())), ConfigArchive.of(entries));
    }

    private Report store(Policy policy, ConfigArchive archive) {
        String token = call.params().get(TOKEN);
        if (token != null) {
            return storePreviewed(policy, archive, token);
        }
        boolean strict = call.params().get(STRICT);
        Report report = apply(policy, archive);
        List<Name> conflicts = report.failData();
        if (strict && conflicts != null) {
            Name first = conflicts.get(0);
            String text = "existing entries: " + conflicts.size() + ", such as " + first.group() + "/" + first.dataId()
                    + "; written: " + report.succCount() + " (expected: none that exists, or policy SKIP or OVERWRITE)";
            throw new RejectedRequest(
                    call.params().dialect() == NacosDialect.V1
                            ? Response.text(409, text)
                            : ResultBody.error(409, ResultBody.Code.CONFLICT, text));
        }
        return report;
    }

    private Report storePreviewed(Policy policy, ConfigArchive archive, String token) {
        if (policy == Policy.ABORT) {
            throw POLICY.refusal(policy.name(), "SKIP or OVERWRITE beside a token");
        }
        call.await(calls.configuration().catchUp());
        ImportPlan plan = ImportPlan.of(archive, calls.configuration(), call.origin());
        if (!plan.token().equals(token)) {
            throw new RejectedRequest(ResultBody.error(
                    409,
                    ResultBody.Code.CONFLICT,
                    "token: " + UntrustedText.sanitize(token)
                            + " (expected: that of a new preview, since entries have changed); nothing was changed"));
        }
        List<List<ChangeSet.Item>> sets = plan.sets(policy == Policy.OVERWRITE);
        int total = sets.stream().mapToInt(List::size).sum();
        ChangeSetCalls changeSets = new ChangeSetCalls(calls, access);
        for (List<ChangeSet.Item> items : sets) {
            ChangeSet.Result result;
            try {
                result = call.await(changeSets.apply(
                        changeSets.check(call, new ChangeSet(items, ""), Rule.OPERATE), calls.auditor(call)));
            } catch (RegistryException e) {
                throw written.isEmpty() ? e : stopped(e, total);
            }
            if (result.isRefused()) {
                throw written.isEmpty()
                        ? new RejectedRequest(ChangeSetReport.refusal(result))
                        : stopped(
                                Fault.CHANGED_MEANWHILE.error(
                                        ErrorCode.ILLEGAL_STATE, "an entry has changed meanwhile"),
                                total);
            }
            items.forEach(item -> written.add(item.key()));
            Stream.ofNullable(result.id()).forEach(changeSetIds::add);
        }
        existing.addAll(Sets.difference(archive.entries().keySet(), Set.copyOf(written)));
        return report(archive, List.of(), existing);
    }

    private RegistryException stopped(RegistryException cause, int total) {
        return Fault.STOPPED.after(
                cause,
                "import stopped with at least " + written.size() + " of " + total
                        + " entries written; repeat it with policy SKIP or OVERWRITE: " + cause.getMessage(),
                written.size(),
                total);
    }

    private Report apply(Policy policy, ConfigArchive archive) {
        ConfigOperator configuration = calls.configuration();
        Map<ConfigKey, Draft> wanted = new LinkedHashMap<>(archive.entries());
        call.await(configuration.catchUp());
        List<ConfigKey> present = wanted.keySet().stream()
                .filter(key -> configuration.get(key) != null)
                .toList();
        configuration.checks().admit(wanted.size() - present.size());
        if (policy != Policy.OVERWRITE) {
            existing.addAll(present);
            present.forEach(wanted::remove);
        }
        if (policy == Policy.ABORT && !present.isEmpty()) {
            return report(archive, present, wanted.keySet());
        }
        try {
            write(wanted, policy == Policy.OVERWRITE ? Precondition.ANY : Precondition.ABSENT);
        } catch (RegistryException e) {
            throw stopped(e, wanted.size());
        }
        return policy == Policy.ABORT ? report(archive, existing, List.of()) : report(archive, List.of(), existing);
    }

    private void write(Map<ConfigKey, Draft> entries, Precondition.Cas condition) {
        List<CompletionStage<Boolean>> pending = new ArrayList<>();
        int chars = 0;
        for (Map.Entry<ConfigKey, Draft> each : entries.entrySet()) {
            ConfigKey key = each.getKey();
            pending.add(calls.audited(
                            call, key, calls.configuration().publish(call.origin(), key, each.getValue(), condition))
                    .handle((done, failure) -> settle(key, failure)));
            chars += Objects.requireNonNull(each.getValue().text()).length();
            if (pending.size() == PENDING_MAX || chars > PENDING_CHARS_MAX) {
                pending.forEach(call::await);
                pending.clear();
                chars = 0;
            }
        }
        pending.forEach(call::await);
    }

    /** Runs on the thread that completes the write. */
    private boolean settle(ConfigKey key, @Nullable Throwable failure) {
        if (failure == null) {
            return written.add(key);
        }
        Throwable cause = Failures.cause(failure);
        if (cause instanceof RegistryException refusal && refusal.code() == ErrorCode.ILLEGAL_STATE) {
            return existing.add(key);
        }
        throw new CompletionException(cause);
    }

    private Report report(ConfigArchive archive, Collection<ConfigKey> failed, Collection<ConfigKey> skipped) {
        List<Unrecognized> files = Stream.concat(archive.unrecognized().stream(), archive.invalid().keySet().stream())
                .map(name -> new Unrecognized(UntrustedText.sanitize(name)))
                .toList();
        return new Report(
                written.size(),
                skipped.size(),
                names(failed),
                names(skipped),
                files.isEmpty() ? null : files.size(),
                files.isEmpty() ? null : files,
                changeSetIds.isEmpty() ? null : changeSetIds);
    }

    private static @Nullable List<Name> names(Collection<ConfigKey> keys) {
        return keys.isEmpty()
                ? null
                : keys.stream().map(key -> new Name(key.dataId(), key.group())).toList();
    }
}
