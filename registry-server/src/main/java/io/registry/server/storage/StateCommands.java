package io.registry.server.storage;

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
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.ClusterSwitches;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.StateCodec;
import java.util.List;
import java.util.function.Consumer;

/**
 * Converts a state into the commands that rebuild it, in a deterministic order. Each command is idempotent and fits
 * into a Raft log entry.
 */
final class StateCommands implements StateCodec.Records {

    private final Consumer<PersistentCommand> changes;

    StateCommands(Consumer<PersistentCommand> changes) {
        this.changes = changes;
    }

    @Override
    public void service(ServiceKey key, PersistentState.Service service) {
        ServiceMetadata metadata = service.metadata();
        if (metadata != null) {
            changes.accept(new PersistentCommand.PutService(key, metadata));
        }
        service.clusters()
                .forEach((name, config) -> changes.accept(
                        new PersistentCommand.PutCluster(key, metadata != null && metadata.ephemeral(), name, config)));
        service.instances()
                .values()
                .forEach(instance -> changes.accept(new PersistentCommand.PutInstance(key, instance)));
        service.overrides()
                .forEach(
                        (target, override) -> changes.accept(new PersistentCommand.PutOverride(key, target, override)));
    }

    @Override
    public void namespace(Namespace namespace) {
        changes.accept(new PersistentCommand.PutNamespace(namespace));
    }

    @Override
    public void setting(String entry, String value) {
        if (!ClusterSwitches.contains(entry)) {
            changes.accept(new PersistentCommand.SetSwitch(entry, value));
        }
    }

    @Override
    public void account(Account account) {
        Account.External external = account.external();
        changes.accept(
                external == null
                        ? new PersistentCommand.PutUser(account.name(), account.passwordHash(), null)
                        : new PersistentCommand.PutExternalUser(account.name(), account.passwordHash(), external));
        account.roles().forEach(role -> changes.accept(new PersistentCommand.BindRole(role, account.name())));
    }

    @Override
    public void role(String role) {
        changes.accept(new PersistentCommand.DefineRole(role));
    }

    @Override
    public void token(ApiToken token) {
        changes.accept(new PersistentCommand.CreateToken(token));
    }

    @Override
    public void permission(Permission permission) {
        changes.accept(new PersistentCommand.Grant(permission));
    }

    @Override
    public void config(ConfigKey key, ConfigEntry entry) {
        changes.accept(new PersistentCommand.PutConfig(key, entry, null));
    }

    @Override
    public void grayRelease(ConfigKey key, GrayRelease release) {
        changes.accept(new PersistentCommand.RestoreGray(key, release));
    }

    @Override
    public void drain(Drain drain) {
        changes.accept(new PersistentCommand.PutDrain(drain));
    }

    @Override
    public void version(ConfigVersion version) {
        changes.accept(new PersistentCommand.RestoreVersion(version));
    }

    @Override
    public void zone(Zone zone) {
        changes.accept(new PersistentCommand.PutZone(zone));
    }

    @Override
    public void trafficRule(ServiceKey scope, TrafficRule rule) {
        changes.accept(new PersistentCommand.PutTrafficRule(scope, rule));
    }

    @Override
    public void importMark(ImportMark mark) {
        changes.accept(new PersistentCommand.SetImportMarks(List.of(mark)));
    }

    @Override
    public void key(SigningKey key) {
        // Backups contain no signing keys.
    }
}
