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
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.StateCodec;
import java.io.IOException;

/**
 * Decides whether backups of a state can take the place of an earlier one. They cannot if the state is nearly empty by
 * comparison, or if it comes from another log and lacks some of the backup's data.
 *
 * <p>Write ids are random and password hashes are salted. So one of them in common shows that the state descends from the
 * backup, by its log or by a restore. A backup without configuration has only the administrator's hash, which a new
 * password changes too; so the state must lack most of such a backup.
 */
final class BackupCoverage implements StateCodec.Records {

    /** A state is nearly empty if a backup has more than so many times its items. */
    private static final int SHRINKAGE_MAX = 10;

    private final PersistentState state;
    private long items;
    private boolean related;

    private BackupCoverage(PersistentState state) {
        this.state = state;
    }

    static boolean replaces(PersistentState state, BackupFile file) throws IOException {
        BackupCoverage coverage = new BackupCoverage(state);
        file.read(coverage);
        if (coverage.items > SHRINKAGE_MAX * items(state)) {
            return false;
        }
        if (coverage.related || coverage.items == 0) {
            return true;
        }
        MissingRecords missing = new MissingRecords(state);
        file.read(missing);
        return file.counts().configuration() > 0 ? missing.isEmpty() : missing.count() <= (coverage.items + 1) / 2;
    }

    /** Counts neither the administrator, whom every server has, nor overrides and drains, which end by themselves. */
    private static long items(PersistentState state) {
        return state.services().values().stream()
                        .mapToLong(BackupCoverage::items)
                        .sum()
                + state.namespaces().size()
                + state.traffic().size()
                + state.configuration().size()
                + state.accounts().users().minus(Account.ADMINISTRATOR).size();
    }

    private static long items(PersistentState.Service service) {
        return service.instances().size() + (service.metadata() == null ? 0L : 1L);
    }

    @Override
    public void service(ServiceKey key, PersistentState.Service service) {
        items += items(service);
    }

    @Override
    public void namespace(Namespace namespace) {
        items++;
    }

    @Override
    public void account(Account account) {
        items += account.name().equals(Account.ADMINISTRATOR) ? 0 : 1;
        // The import command copies the hashes of all other users.
        related |= account.name().equals(Account.ADMINISTRATOR)
                && account.passwordHash().equals(state.accounts().passwordHash(account.name()));
    }

    @Override
    public void config(ConfigKey key, ConfigEntry entry) {
        items++;
        ConfigEntry here = state.configuration().get(key);
        related |= here != null && here.writeId() == entry.writeId();
    }

    @Override
    public void version(ConfigVersion version) {
        related |= version.equals(state.history().version(version.id()));
    }

    @Override
    public void setting(String entry, String value) {}

    @Override
    public void role(String role) {}

    @Override
    public void token(ApiToken token) {
        related |= state.accounts().has(token);
    }

    @Override
    public void permission(Permission permission) {}

    @Override
    public void grayRelease(ConfigKey key, GrayRelease release) {
        // Releases end, so only one that is still there tells something.
        related |= release.equals(state.gray().of(key).named(release.name()));
    }

    @Override
    public void drain(Drain drain) {}

    @Override
    public void zone(Zone zone) {
        items++;
    }

    @Override
    public void trafficRule(ServiceKey scope, TrafficRule rule) {
        items++;
    }

    @Override
    public void importMark(ImportMark mark) {
        // Marks only describe other records.
    }

    @Override
    public void key(SigningKey key) {}
}
