package io.registry.server.api.config.archives;

import io.registry.api.error.RegistryException;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryAccess;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.Clone;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.ResultBody;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * Clones and removes entries by their ids. Ids cross namespaces, so the routes admit any client, and each entry is
 * authorized here. Every check comes before the first write.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the Raft log commits.
 */
public final class ConfigBatches {
    private static final Param<String> TARGET = Param.text(
                    "targetNamespaceId",
                    "The namespace to clone into; overrides tenant and namespaceId. In the console's call, the latter then names the source.")
            .orBlank();

    /** Unlike other calls, a clone has no default namespace: one of the names must be there, even if blank. */
    public static final ParamGroup<String> TARGET_NAMESPACE = ParamGroup.of(
            params -> {
                String target = params.get(TARGET);
                if (target == null && !params.has(ConfigParams.TENANT) && !params.has(ConfigParams.NAMESPACE_ID)) {
                    throw Fault.REQUIRED.error(
                            "namespaceId: missing (expected: the namespace to clone into)", "namespaceId");
                }
                return target == null ? params.get(ConfigParams.NAMESPACE) : target;
            },
            TARGET,
            ConfigParams.NAMESPACE);

    private static final Param<String> SOURCE = Param.text(
            "sourceNamespaceId",
            "The namespace of the originals. With an id from another one, nothing is copied, and the code is 100005.");

    /** The namespace that a clone names as its source, or the empty text. */
    public static final ParamGroup<String> SOURCE_NAMESPACE =
            ParamGroup.of(params -> Objects.requireNonNullElse(params.get(SOURCE), ""), SOURCE);

    /** An entry to clone, in v1 and the console API. Without a name, the copy has that of the original. */
    public record Copy(
            @JsonDeserialize(using = ConfigParams.IdReader.class)
            long cfgId,

            @Nullable String dataId,
            @Nullable String group) {}

    /** The same in the admin API. */
    public record AdminCopy(
            @JsonDeserialize(using = ConfigParams.IdReader.class)
            long configId,

            @Nullable String targetDataId,
            @Nullable String targetGroupName) {
        public Copy asCopy() {
            return new Copy(configId, targetDataId, targetGroupName);
        }
    }

    private record NoCopy(int succCount, String reason) {}

    private final ConfigCalls calls;
    private final ConfigOperator configuration;
    private final AccessPolicy policy;

    public ConfigBatches(ConfigCalls calls, AccessPolicy policy) {
        this.calls = calls;
        this.configuration = calls.configuration();
        this.policy = policy;
    }

    /** Reads the body as a list of {@code type}. */
    public <T> ConfigImport.Report copy(HttpCall call, Class<T[]> type, Function<T, Copy> asCopy) {
        return new ConfigImport(calls, policy, call).copy(drafts(call, type, asCopy));
    }

    /** Refuses what the clone would refuse. It also tells of the entries in the way, so they must be readable. */
    public ImportPreview previewCopy(HttpCall call) {
        Map<ConfigKey, Draft> drafts = drafts(call, AdminCopy[].class, AdminCopy::asCopy);
        EntryAccess.authorize(policy, call, Rule.INSPECT, drafts.keySet());
        return ImportPreview.of(ConfigArchive.of(drafts), configuration, call.origin());
    }

    private <T> Map<ConfigKey, Draft> drafts(HttpCall call, Class<T[]> type, Function<T, Copy> asCopy) {
        String namespace = call.params().get(TARGET_NAMESPACE);
        List<T> items = Arrays.asList(call.json(type));
        if (items.isEmpty() || items.size() > ConfigParams.IDS_MAX || items.contains(null)) {
            throw Params.refusal(
                    "body", items.size() + " items", "1 to " + ConfigParams.IDS_MAX + " entries, and no null");
        }
        List<Copy> copies = items.stream().map(asCopy).toList();
        call.await(configuration.catchUp());
        Map<Long, ConfigKey> sources =
                configuration.keysOf(copies.stream().map(Copy::cfgId).collect(Collectors.toSet()));
        EntryAccess.authorizeUnnamed(policy, call, Rule.INSPECT, sources.values());
        checkSource(source(call), sources.values());
        List<Clone> clones = copies.stream()
                .map(copy -> new Clone(copy.cfgId(), copy.group(), copy.dataId()))
                .toList();
        Map<ConfigKey, Draft> drafts = Clone.drafts(configuration, clones, sources, namespace, ConfigArchive.BYTES_MAX);
        EntryAccess.authorize(policy, call, Rule.OPERATE, drafts.keySet());
        drafts.forEach(configuration.checks()::check);
        return drafts;
    }

    /** In the console's call, namespaceId beside targetNamespaceId is the source. */
    private static String source(HttpCall call) {
        Params params = call.params();
        return call.path().startsWith(ConfigParams.CONSOLE) && params.has(TARGET)
                ? Objects.requireNonNullElse(params.either(SOURCE, ConfigParams.NAMESPACE_ID), "")
                : params.get(SOURCE_NAMESPACE);
    }

    /** Refuses the whole clone, in the form in which Nacos's clients expect to hear that nothing was copied. */
    private static void checkSource(String namespace, Collection<ConfigKey> keys) {
        for (ConfigKey key : keys) {
            if (!namespace.isEmpty() && !key.namespace().equals(namespace)) {
                String reason = outside("body", key, namespace).getMessage() + "; nothing was copied";
                throw new RejectedRequest(ResultBody.refusal(200, ResultBody.Code.DATA_EMPTY, new NoCopy(0, reason)));
            }
        }
    }

    private static RegistryException outside(String parameter, ConfigKey key, String namespace) {
        return Params.refusal(
                parameter, key.toString(), "entries of the namespace " + UntrustedText.sanitize(namespace));
    }

    /** An id that no entry has counts as removed, so that the call can be repeated. */
    public void remove(HttpCall call) {
        Params params = call.params();
        Set<Long> ids = params.get(ConfigParams.IDS);
        if (ids.isEmpty()) {
            throw Fault.REQUIRED.error("ids: missing (expected: ids of entries, separated by commas)", "ids");
        }
        ConfigCalls.checkRemoval(call);
        String message = params.get(ConfigCalls.MESSAGE);
        call.await(configuration.catchUp());
        List<ConfigKey> keys = List.copyOf(configuration.keysOf(ids).values());
        EntryAccess.authorizeUnnamed(policy, call, Rule.OPERATE, keys);
        String namespace = params.get(ConfigParams.NAMESPACE);
        boolean named = params.has(ConfigParams.TENANT) || params.has(ConfigParams.NAMESPACE_ID);
        for (ConfigKey key : keys) {
            if (named && !key.namespace().equals(namespace)) {
                throw outside("ids", key, namespace);
            }
        }
        ConfigImport.bulk(calls, policy, call, WriteAction.NONE).remove(keys, message);
    }
}
