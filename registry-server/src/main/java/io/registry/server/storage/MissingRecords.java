package io.registry.server.storage;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.ClusterSwitches;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.StateCodec;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds what a backup holds and a state lacks. It allows for what the cluster changes by itself: the health of instances,
 * overrides and drains that can end, and versions that give way. The administrator's password is not compared, because it is restored last.
 */
final class MissingRecords implements StateCodec.Records {

    private static final int NAMED_MAX = 5;

    private final PersistentState state;
    private final List<String> named = new ArrayList<>();
    private long count;

    MissingRecords(PersistentState state) {
        this.state = state;
    }

    boolean isEmpty() {
        return count == 0;
    }

    long count() {
        return count;
    }

    /** Returns their number and the first few. */
    String describe() {
        return count + " items differ from the file, such as " + String.join(", ", named);
    }

    private void expect(boolean present, String kind, Object name) {
        if (!present && count++ < NAMED_MAX) {
            named.add(kind + " " + name);
        }
    }

    @Override
    public void service(ServiceKey key, PersistentState.Service service) {
        PersistentState.Service here = state.service(key);
        String name = key.groupedName();
        expect(service.metadata() == null || service.metadata().equals(here.metadata()), "service", name);
        expect(here.clusters().entrySet().containsAll(service.clusters().entrySet()), "clusters of", name);
        service.instances().forEach((address, instance) -> {
            Instance found = here.instances().get(address);
            expect(found != null && found.withHealthy(instance.healthy()).equals(instance), "instance", address);
        });
        service.overrides().forEach((target, override) -> {
            InstanceOverride found = here.overrides().get(target);
            boolean canEnd = override.expiresAtMillis() != InstanceOverride.NEVER
                    || target.scope() == OverrideTarget.Scope.INCARNATION;
            expect(found == null ? canEnd : found.equals(override), "override of", name);
        });
    }

    @Override
    public void namespace(Namespace namespace) {
        expect(namespace.equals(state.namespaces().get(namespace.id())), "namespace", namespace.id());
    }

    @Override
    public void setting(String entry, String value) {
        expect(ClusterSwitches.contains(entry) || value.equals(state.switches().get(entry)), "switch", entry);
    }

    @Override
    public void account(Account account) {
        Account here = state.accounts().user(account.name());
        expect(
                here != null
                        && here.roles().containsAll(account.roles())
                        && (account.name().equals(Account.ADMINISTRATOR)
                                || here.passwordHash().equals(account.passwordHash())),
                "user",
                account.name());
    }

    @Override
    public void role(String role) {
        expect(state.accounts().definedRoles().contains(role), "role", role);
    }

    @Override
    public void token(ApiToken token) {
        expect(state.accounts().has(token), "token of", token.user());
    }

    @Override
    public void permission(Permission permission) {
        expect(state.accounts().permissions().contains(permission), "permission of role", permission.role());
    }

    @Override
    public void config(ConfigKey key, ConfigEntry entry) {
        ConfigEntry here = state.configuration().get(key);
        expect(here != null && here.writeId() == entry.writeId() && here.md5().equals(entry.md5()), "entry", key);
    }

    @Override
    public void grayRelease(ConfigKey key, GrayRelease release) {
        expect(release.equals(state.gray().of(key).named(release.name())), "gray release of", key);
    }

    @Override
    public void drain(Drain drain) {
        Drain here = state.drains().get(drain.id());
        boolean canEnd = drain.expiresAtMillis() != InstanceOverride.NEVER;
        expect(here == null ? canEnd : here.equals(drain), "drain", drain.id());
    }

    @Override
    public void version(ConfigVersion version) {
        ConfigVersion here = state.history().version(version.id());
        expect(here == null || here.equals(version), "version of", version.key());
    }

    @Override
    public void zone(Zone zone) {
        expect(zone.equals(state.traffic().zones().get(zone.name())), "zone", zone.name());
    }

    @Override
    public void trafficRule(ServiceKey scope, TrafficRule rule) {
        expect(
                rule.equals(state.traffic().rules().get(scope)),
                "traffic rule of",
                Traffic.isDefault(scope) ? scope.namespace() : scope);
    }

    @Override
    public void importMark(ImportMark mark) {
        expect(mark.equals(state.importMarks().get(mark.item())), "import mark of", mark.item());
    }

    @Override
    public void key(SigningKey key) {
        // Backups contain no signing keys.
    }
}
