package io.registry.server.core.persistent;

import io.registry.server.codec.Codec;

/** The kinds of commands. */
final class CommandCodecs {

    static final Codec<PersistentCommand.PutInstance> PUT_INSTANCE = new Codec<>(
            "PutInstance",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.message(2, ValueCodecs.INSTANCE, command.instance());
            },
            in -> new PersistentCommand.PutInstance(
                    in.message(1, ValueCodecs.SERVICE_KEY), in.message(2, ValueCodecs.INSTANCE)));

    static final Codec<PersistentCommand.RemoveInstance> REMOVE_INSTANCE = new Codec<>(
            "RemoveInstance",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.string(2, command.ip());
                out.int64(3, command.port());
            },
            in -> new PersistentCommand.RemoveInstance(
                    in.message(1, ValueCodecs.SERVICE_KEY), in.string(2), in.int32(3)));

    static final Codec<PersistentCommand.SetHealth> SET_HEALTH = new Codec<>(
            "SetHealth",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.string(2, command.ip());
                out.int64(3, command.port());
                out.bool(4, command.healthy());
            },
            in -> new PersistentCommand.SetHealth(
                    in.message(1, ValueCodecs.SERVICE_KEY), in.string(2), in.int32(3), in.bool(4)));

    static final Codec<PersistentCommand.PutService> PUT_SERVICE = new Codec<>(
            "PutService",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.message(2, ValueCodecs.SERVICE_METADATA, command.metadata());
            },
            in -> new PersistentCommand.PutService(
                    in.message(1, ValueCodecs.SERVICE_KEY), in.message(2, ValueCodecs.SERVICE_METADATA)));

    static final Codec<PersistentCommand.RemoveService> REMOVE_SERVICE = new Codec<>(
            "RemoveService",
            (out, command) -> out.message(1, ValueCodecs.SERVICE_KEY, command.service()),
            in -> new PersistentCommand.RemoveService(in.message(1, ValueCodecs.SERVICE_KEY)));

    static final Codec<PersistentCommand.PutCluster> PUT_CLUSTER = new Codec<>(
            "PutCluster",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.bool(2, command.ephemeral());
                out.string(3, command.cluster());
                out.message(4, ValueCodecs.CLUSTER_CONFIG, command.config());
            },
            in -> new PersistentCommand.PutCluster(
                    in.message(1, ValueCodecs.SERVICE_KEY),
                    in.bool(2),
                    in.string(3),
                    in.message(4, ValueCodecs.CLUSTER_CONFIG)));

    static final Codec<PersistentCommand.PutOverride> PUT_OVERRIDE = new Codec<>(
            "PutOverride",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.message(2, ValueCodecs.TARGET, command.target());
                out.message(3, ValueCodecs.OVERRIDE, command.override());
            },
            in -> new PersistentCommand.PutOverride(
                    in.message(1, ValueCodecs.SERVICE_KEY),
                    in.message(2, ValueCodecs.TARGET),
                    in.message(3, ValueCodecs.OVERRIDE)));

    static final Codec<PersistentCommand.PatchOverride> PATCH_OVERRIDE = new Codec<>(
            "PatchOverride",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.message(2, ValueCodecs.TARGET, command.target());
                out.message(3, ValueCodecs.PATCH, command.patch());
                out.int64(4, command.atMillis());
            },
            in -> new PersistentCommand.PatchOverride(
                    in.message(1, ValueCodecs.SERVICE_KEY),
                    in.message(2, ValueCodecs.TARGET),
                    in.message(3, ValueCodecs.PATCH),
                    in.int64(4)));

    static final Codec<PersistentCommand.MergeMetadata> MERGE_METADATA = new Codec<>(
            "MergeMetadata",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.messages(2, ValueCodecs.INSTANCE_KEY, command.instances());
                out.pairs(3, command.metadata());
                out.bool(4, command.remove());
                out.int64(5, command.atMillis());
            },
            in -> new PersistentCommand.MergeMetadata(
                    in.message(1, ValueCodecs.SERVICE_KEY),
                    in.messages(2, ValueCodecs.INSTANCE_KEY),
                    in.pairs(3),
                    in.bool(4),
                    in.int64(5)));

    static final Codec<PersistentCommand.DropOverrides> DROP_OVERRIDES = new Codec<>(
            "DropOverrides",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.messages(2, ValueCodecs.TARGET, command.targets());
            },
            in -> new PersistentCommand.DropOverrides(
                    in.message(1, ValueCodecs.SERVICE_KEY), in.messages(2, ValueCodecs.TARGET)));

    private static final Codec<PersistentCommand.Ended> ENDED = new Codec<>(
            "Ended",
            (out, ended) -> {
                out.message(1, ValueCodecs.TARGET, ended.target());
                out.int64(2, ended.setAtMillis());
            },
            in -> new PersistentCommand.Ended(in.message(1, ValueCodecs.TARGET), in.int64(2)));

    static final Codec<PersistentCommand.EndOverrides> END_OVERRIDES = new Codec<>(
            "EndOverrides",
            (out, command) -> {
                out.message(1, ValueCodecs.SERVICE_KEY, command.service());
                out.messages(2, ENDED, command.ended());
            },
            in -> new PersistentCommand.EndOverrides(in.message(1, ValueCodecs.SERVICE_KEY), in.messages(2, ENDED)));

    static final Codec<PersistentCommand.PutNamespace> PUT_NAMESPACE = new Codec<>(
            "PutNamespace",
            (out, command) -> out.message(1, ValueCodecs.NAMESPACE, command.namespace()),
            in -> new PersistentCommand.PutNamespace(in.message(1, ValueCodecs.NAMESPACE)));

    static final Codec<PersistentCommand.RemoveNamespace> REMOVE_NAMESPACE = new Codec<>(
            "RemoveNamespace",
            (out, command) -> out.string(1, command.id()),
            in -> new PersistentCommand.RemoveNamespace(in.string(1)));

    static final Codec<PersistentCommand.SetSwitch> SET_SWITCH = new Codec<>(
            "SetSwitch",
            (out, command) -> {
                out.string(1, command.entry());
                out.string(2, command.value());
            },
            in -> new PersistentCommand.SetSwitch(in.string(1), in.string(2)));

    private CommandCodecs() {}
}
