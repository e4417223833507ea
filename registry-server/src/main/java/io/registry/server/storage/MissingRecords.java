package io.registry.server.storage;

import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import java.util.function.Consumer;

/** Finds what a backup holds and a state lacks. Each kind of record allows for what the cluster changes by itself. */
final class MissingRecords implements Consumer<StoredRecord<?, ?>> {

    private static final int NAMED_MAX = 5;

    private final PersistentState state;
    private final FirstNames missing = new FirstNames(NAMED_MAX);

    MissingRecords(PersistentState state) {
        this.state = state;
    }

    boolean isEmpty() {
        return count() == 0;
    }

    long count() {
        return missing.count();
    }

    /** Returns their number and the first few. */
    String describe() {
        return count() + " items differ from the file, such as " + missing;
    }

    @Override
    public void accept(StoredRecord<?, ?> record) {
        record.missingFrom(state).forEach(missing::add);
    }
}
