package io.registry.server.storage;

import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.RecordKind.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Finds what a backup holds and a state lacks. Each kind of record allows for what the cluster changes by itself. */
final class MissingRecords implements Consumer<StoredRecord<?, ?>> {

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

    @Override
    public void accept(StoredRecord<?, ?> record) {
        for (String name : record.missingFrom(state)) {
            if (count++ < NAMED_MAX) {
                named.add(name);
            }
        }
    }
}
