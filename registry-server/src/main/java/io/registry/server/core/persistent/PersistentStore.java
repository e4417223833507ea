package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The state machine of persistent state: a pure function of the state and the command, the same on every node.
 *
 * <p><b>Threading</b>: {@link #apply} on the log's apply thread only; {@link #state} from any thread.
 */
public final class PersistentStore {

    private final Applier applier = new Applier();
    private volatile PersistentState state = PersistentState.EMPTY;
    private volatile long bytes;

    /** Returns the state after the last applied command. */
    public PersistentState state() {
        return state;
    }

    /** Returns about how much memory the state takes. */
    public long bytes() {
        return bytes;
    }

    /** Returns by how many bytes a command would make the present state larger, or smaller. From any thread. */
    public long growth(PersistentCommand command) {
        PersistentStore copy = new PersistentStore();
        copy.state = state;
        copy.apply(command);
        return copy.bytes;
    }

    /** Applies a command, and says what it has changed. */
    public PersistentChange apply(PersistentCommand command) {
        long rest = bytes - StateBytes.touched(state, command);
        PersistentChange change = command.handle(applier);
        bytes = rest + StateBytes.touched(state, command);
        return change;
    }

    /**
     * Puts another state in the place of the present one, as a snapshot does. On the log's apply thread, or before it
     * runs.
     *
     * @return what has changed, one for each service and each entry of the configuration that differs
     */
    public List<PersistentChange> restore(PersistentState other) {
        PersistentState before = state;
        List<PersistentChange> changes = new ArrayList<>();
        for (ServiceKey key : before.services().keySet()) {
            if (!other.services().containsKey(key)) {
                changes.add(new PersistentChange(key, null, null).asRestored());
            }
        }
        other.services().forEach((key, service) -> {
            if (!service.equals(before.services().get(key))) {
                changes.add(new PersistentChange(key, service, null).asRestored());
            }
        });
        before.configuration().forEach((key, entry) -> {
            if (!other.configuration().containsKey(key)) {
                changes.add(
                        PersistentChange.of(new ConfigChange(key, entry, null)).asRestored());
            }
        });
        other.configuration().forEach((key, entry) -> {
            ConfigEntry known = before.configuration().get(key);
            if (!entry.equals(known)) {
                changes.add(
                        PersistentChange.of(new ConfigChange(key, known, entry)).asRestored());
            }
        });
        state = other;
        bytes = StateBytes.of(other);
        return changes;
    }

    private PersistentChange put(ServiceKey key, PersistentState.Service after) {
        return put(key, after, null);
    }

    private PersistentChange put(ServiceKey key, PersistentState.Service after, @Nullable String address) {
        PersistentState now = state;
        TreePMap<ServiceKey, PersistentState.Service> services =
                after.isEmpty() ? now.services().minus(key) : now.services().plus(key, after);
        state = now.withServices(services);
        return new PersistentChange(key, after.isEmpty() ? null : after, address);
    }

    private final class Applier implements PersistentCommand.Handler<PersistentChange> {

        @Override
        public PersistentChange putInstance(PersistentCommand.PutInstance command) {
            PersistentState.Service service = state.service(command.service());
            Instance instance = command.instance();
            return put(
                    command.service(),
                    service.withInstances(service.instances().plus(instance.address(), instance)),
                    instance.address());
        }

        @Override
        public PersistentChange removeInstance(PersistentCommand.RemoveInstance command) {
            PersistentState.Service service = state.service(command.service());
            String address = command.ip() + ":" + command.port();
            return put(
                    command.service(), service.withInstances(service.instances().minus(address)), address);
        }

        @Override
        public PersistentChange setHealth(PersistentCommand.SetHealth command) {
            PersistentState.Service service = state.service(command.service());
            Instance instance = service.instances().get(command.ip() + ":" + command.port());
            if (instance == null) {
                return PersistentChange.ELSEWHERE;
            }
            return putInstance(
                    new PersistentCommand.PutInstance(command.service(), instance.withHealthy(command.healthy())));
        }

        @Override
        public PersistentChange putService(PersistentCommand.PutService command) {
            PersistentState.Service service = state.service(command.service());
            return put(
                    command.service(),
                    new PersistentState.Service(
                            command.metadata(), service.instances(), service.clusters(), service.overrides()));
        }

        @Override
        public PersistentChange removeService(PersistentCommand.RemoveService command) {
            PersistentState.Service service = state.service(command.service());
            return put(
                    command.service(),
                    new PersistentState.Service(null, service.instances(), TreePMap.empty(), TreePMap.empty()));
        }

        @Override
        public PersistentChange putCluster(PersistentCommand.PutCluster command) {
            PersistentState.Service service = state.service(command.service());
            @Nullable ServiceMetadata metadata = service.metadata();
            return put(
                    command.service(),
                    new PersistentState.Service(
                            metadata == null ? ServiceMetadata.plain(command.ephemeral()) : metadata,
                            service.instances(),
                            service.clusters().plus(command.cluster(), command.config()),
                            service.overrides()));
        }

        @Override
        public PersistentChange putOverride(PersistentCommand.PutOverride command) {
            return override(command.service(), command.target(), command.override());
        }

        @Override
        public PersistentChange patchOverride(PersistentCommand.PatchOverride command) {
            InstanceOverride before = state.service(command.service()).override(command.target(), command.atMillis());
            return override(command.service(), command.target(), command.patch().applyTo(before, command.atMillis()));
        }

        @Override
        public PersistentChange mergeMetadata(PersistentCommand.MergeMetadata command) {
            PersistentChange change = PersistentChange.ELSEWHERE;
            for (InstanceKey instance : command.instances()) {
                OverrideTarget target = OverrideTarget.incarnation(instance);
                InstanceOverride before = state.service(command.service()).override(target, command.atMillis());
                change = override(
                        command.service(),
                        target,
                        before.merged(command.metadata(), command.remove(), command.atMillis()));
            }
            return change;
        }

        @Override
        public PersistentChange dropOverrides(PersistentCommand.DropOverrides command) {
            PersistentState.Service service = state.service(command.service());
            TreePMap<OverrideTarget, InstanceOverride> overrides = service.overrides();
            for (OverrideTarget target : command.targets()) {
                overrides = overrides.minus(target);
            }
            return put(command.service(), service.withOverrides(overrides));
        }

        @Override
        public PersistentChange endOverrides(PersistentCommand.EndOverrides command) {
            PersistentState.Service service = state.service(command.service());
            TreePMap<OverrideTarget, InstanceOverride> overrides = service.overrides();
            for (PersistentCommand.Ended ended : command.ended()) {
                InstanceOverride override = overrides.get(ended.target());
                if (override != null && override.setAtMillis() == ended.setAtMillis()) {
                    overrides = overrides.minus(ended.target());
                }
            }
            return put(command.service(), service.withOverrides(overrides));
        }

        @Override
        public PersistentChange putNamespace(PersistentCommand.PutNamespace command) {
            Namespace namespace = command.namespace();
            state = state.withNamespaces(state.namespaces().plus(namespace.id(), namespace));
            return PersistentChange.ELSEWHERE;
        }

        @Override
        public PersistentChange removeNamespace(PersistentCommand.RemoveNamespace command) {
            state = state.withNamespaces(state.namespaces().minus(command.id()));
            return PersistentChange.ELSEWHERE;
        }

        @Override
        public PersistentChange setSwitch(PersistentCommand.SetSwitch command) {
            state = state.withSwitches(state.switches().plus(command.entry(), command.value()));
            return PersistentChange.ELSEWHERE;
        }

        @Override
        public PersistentChange foundAccess(PersistentCommand.FoundAccess command) {
            return accounts(state.accounts().founded(command.administrator(), command.passwordHash(), command.key()));
        }

        @Override
        public PersistentChange putUser(PersistentCommand.PutUser command) {
            Accounts before = state.accounts();
            String replaces = command.replaces();
            return replaces == null || replaces.equals(before.passwordHash(command.name()))
                    ? accounts(before.withPassword(command.name(), command.passwordHash()))
                    : PersistentChange.ELSEWHERE;
        }

        @Override
        public PersistentChange removeUser(PersistentCommand.RemoveUser command) {
            return accounts(state.accounts().without(command.name()));
        }

        @Override
        public PersistentChange bindRole(PersistentCommand.BindRole command) {
            return accounts(state.accounts().withRole(command.role(), command.user()));
        }

        @Override
        public PersistentChange unbindRole(PersistentCommand.UnbindRole command) {
            return accounts(state.accounts().withoutRole(command.role(), command.user()));
        }

        @Override
        public PersistentChange grant(PersistentCommand.Grant command) {
            return accounts(state.accounts().with(command.permission()));
        }

        @Override
        public PersistentChange revoke(PersistentCommand.Revoke command) {
            return accounts(state.accounts().without(command.permission()));
        }

        @Override
        public PersistentChange rotateKeys(PersistentCommand.RotateKeys command) {
            return accounts(state.accounts().rotated(command.key(), command.othersUntilMillis()));
        }

        @Override
        public PersistentChange putConfig(PersistentCommand.PutConfig command) {
            ConfigEntry before = state.configuration().get(command.key());
            String replaces = command.replaces();
            if (before != null && replaces != null && !before.md5().equals(replaces)) {
                return PersistentChange.of(new ConfigChange(
                        command.key(), before, before, command.entry().writeId()));
            }
            ConfigEntry after =
                    before == null ? command.entry() : command.entry().createdAt(before.createdMillis());
            state = state.withConfiguration(state.configuration().plus(command.key(), after));
            return PersistentChange.of(new ConfigChange(command.key(), before, after));
        }

        @Override
        public PersistentChange removeConfig(PersistentCommand.RemoveConfig command) {
            ConfigEntry before = state.configuration().get(command.key());
            if (before == null) {
                return PersistentChange.ELSEWHERE;
            }
            state = state.withConfiguration(state.configuration().minus(command.key()));
            return PersistentChange.of(new ConfigChange(command.key(), before, null));
        }

        private PersistentChange accounts(Accounts after) {
            state = state.withAccounts(after);
            return PersistentChange.ELSEWHERE;
        }

        private PersistentChange override(ServiceKey key, OverrideTarget target, InstanceOverride override) {
            PersistentState.Service service = state.service(key);
            return put(key, service.withOverrides(service.overrides().plus(target, override)));
        }
    }
}
