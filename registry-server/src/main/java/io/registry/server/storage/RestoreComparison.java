package io.registry.server.storage;

import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.RecordKind;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares a backup with a state before a restore: what is in its way, and what it would undo. */
final class RestoreComparison {

    private static final int OBSTACLES_NAMED = 5;

    /** For each kind of record, so that a thousand deleted entries do not hide one revoked token. */
    private static final int RETURNING_NAMED = 3;

    private final PersistentState present;

    /** The records of the state that the backup contains. */
    private final Set<StoredRecord<?, ?>> covered = new HashSet<>();

    private final Map<RecordKind<?, ?>, FirstNames> returning = new LinkedHashMap<>();
    private long savedVersions;
    private long sharedVersions;
    private @Nullable Account firstAdministrator;
    private boolean hasAdministrator;
    private int featureLevel;

    private RestoreComparison(PersistentState present) {
        this.present = present;
    }

    static RestoreComparison of(BackupFile file, PersistentState present) throws IOException {
        RestoreComparison comparison = new RestoreComparison(present);
        file.read(comparison::add);
        return comparison;
    }

    /** Returns whether a backup of the state would hold more than the administrator, whom every new cluster has. */
    static boolean hasData(PersistentState state) {
        return state.records().anyMatch(record -> record.isPortable() && !isFirstAdministrator(record));
    }

    private static boolean isFirstAdministrator(StoredRecord<?, ?> record) {
        return record.value() instanceof Account user && user.name().equals(Account.ADMINISTRATOR);
    }

    private void add(StoredRecord<?, ?> saved) {
        if (saved.value() instanceof ConfigVersion) {
            savedVersions++;
            sharedVersions += saved.covers(present) ? 1 : 0;
            return;
        }
        saved.commands().forEach(command -> featureLevel = Math.max(featureLevel, command.featureLevel()));
        if (saved.value() instanceof Account user) {
            hasAdministrator |= user.isAdministrator();
            if (isFirstAdministrator(saved)) {
                firstAdministrator = user;
            }
        }
        StoredRecord<?, ?> counterpart = saved.counterpartIn(present);
        if (counterpart != null && saved.covers(present)) {
            covered.add(counterpart);
        }
        for (String name : returns(saved, counterpart)) {
            returning
                    .computeIfAbsent(saved.kind(), kind -> new FirstNames(RETURNING_NAMED))
                    .add(name);
        }
    }

    /** Unlike the check after a restore, this also names what may have ended by itself, such as a drain. */
    private List<String> returns(StoredRecord<?, ?> saved, @Nullable StoredRecord<?, ?> counterpart) {
        if (counterpart == null) {
            return List.of(saved.name());
        }
        if (saved.value() instanceof Account user && counterpart.value() instanceof Account now) {
            return returns(user, now);
        }
        List<String> missing = saved.missingFrom(present);
        boolean ended = saved.value() instanceof PersistentState.Service service
                && counterpart.value() instanceof PersistentState.Service now
                && !service.overrides().equals(now.overrides());
        return missing.isEmpty() && ended ? List.of("overrides of " + saved.name()) : missing;
    }

    private static List<String> returns(Account saved, Account now) {
        List<String> names = new ArrayList<>();
        if (!saved.passwordHash().equals(now.passwordHash())) {
            names.add("the former password of " + saved.name());
        }
        saved.roles().stream()
                .filter(role -> !now.roles().contains(role))
                .forEach(role -> names.add("role " + role + " of " + saved.name()));
        return names;
    }

    /** Returns the level that the cluster needs to store all of the backup. */
    int featureLevel() {
        return featureLevel;
    }

    /** Returns the records of the state that the backup lacks. It overwrites the history and the administrator. */
    FirstNames obstacles() {
        FirstNames obstacles = new FirstNames(OBSTACLES_NAMED);
        present.records()
                .filter(record -> !(record.value() instanceof ConfigVersion) && !isFirstAdministrator(record))
                .filter(record -> record.isPortable() && !covered.contains(record))
                .forEach(record -> obstacles.add(record.name()));
        return obstacles;
    }

    /** Returns one phrase for each kind of thing that the restore would bring back or erase. */
    List<String> effects() {
        List<String> effects = new ArrayList<>();
        returning.values().forEach(names -> effects.add("bring back " + names));
        if (savedVersions > sharedVersions) {
            effects.add(
                    "bring back " + (savedVersions - sharedVersions) + " of the versions that the history has lost");
        }
        long later = present.history().size() - sharedVersions;
        if (savedVersions > 0 && later > 0) {
            effects.add("erase " + later + " of the versions in the history");
        }
        Account first = present.accounts().user(Account.ADMINISTRATOR);
        if (retirement() instanceof AccountCommand.DeleteUser) {
            effects.add("delete the user " + Account.ADMINISTRATOR);
        } else if (retirement() != null && first != null && first.isAdministrator()) {
            effects.add("take " + Account.ADMIN_ROLE + " from " + Account.ADMINISTRATOR);
        }
        return effects;
    }

    /** Returns whether both have the same salted password, which only a common past explains. */
    boolean sharesAdministrator() {
        return firstAdministrator != null
                && firstAdministrator.passwordHash().equals(present.accounts().passwordHash(Account.ADMINISTRATOR));
    }

    /** Returns what deletes or demotes the new cluster's administrator, if others have replaced it in the backup. */
    @Nullable
    PersistentCommand retirement() {
        if (!hasAdministrator || present.accounts().user(Account.ADMINISTRATOR) == null) {
            return null;
        }
        if (firstAdministrator == null) {
            return new AccountCommand.DeleteUser(Account.ADMINISTRATOR);
        }
        return firstAdministrator.isAdministrator() ? null : new AccountCommand.DemoteUser(Account.ADMINISTRATOR);
    }
}
