package io.registry.server.storage;

import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import java.io.IOException;

/**
 * Decides whether backups of a state can take the place of an earlier one. They cannot if the state is nearly empty by
 * comparison, or if it comes from another log and lacks some of the backup's data.
 *
 * <p>Write ids are random and password hashes are salted. So one of them in common shows that the state descends from the
 * backup, by its log or by a restore. A backup without configuration has only the administrator's hash, which a new
 * password changes too; so the state must lack most of such a backup.
 */
final class BackupCoverage {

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
        file.read(coverage::add);
        if (coverage.items
                > SHRINKAGE_MAX
                        * state.records().mapToLong(BackupCoverage::items).sum()) {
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
    private static long items(StoredRecord<?, ?> record) {
        Object value = record.value();
        if (value instanceof PersistentState.Service service) {
            return service.instances().size() + (service.metadata() == null ? 0L : 1L);
        }
        boolean counts = value instanceof Namespace
                || value instanceof ConfigEntry
                || value instanceof Zone
                || value instanceof TrafficRule
                || value instanceof CheckRule
                || value instanceof Account user && !user.name().equals(Account.ADMINISTRATOR);
        return counts ? 1 : 0;
    }

    private void add(StoredRecord<?, ?> record) {
        items += items(record);
        Object value = record.value();
        // The import command copies the hashes of all other users.
        if (value instanceof Account user && user.name().equals(Account.ADMINISTRATOR)) {
            related |= user.passwordHash().equals(state.accounts().passwordHash(user.name()));
        } else if (value instanceof ConfigEntry entry && record.key() instanceof ConfigKey key) {
            ConfigEntry here = state.configuration().get(key);
            related |= here != null && here.writeId() == entry.writeId();
        } else if (value instanceof ConfigVersion || value instanceof GrayRelease || value instanceof ApiToken) {
            related |= record.covers(state);
        }
    }
}
