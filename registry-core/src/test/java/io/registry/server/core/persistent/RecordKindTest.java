package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.persistent.RecordKind.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finds a step that is missing from the description of a kind, which the compiler cannot. */
class RecordKindTest {

    private static final List<RecordKind<?, ?>> NOT_RESTORED = List.of(
            AccountStorage.KEYS,
            AccountStorage.VERIFYING_KEYS,
            ConfigStorage.GRAY_ENDS,
            ConfigStorage.HISTORY_MARKS,
            ConfigStorage.TOMBSTONES,
            LossStorage.RECOVERY,
            LossStorage.MARKS);
    private static final List<RecordKind<?, ?>> WITHOUT_SIZE = List.of(
            ConfigStorage.VERSIONS,
            ConfigStorage.GRAY_ENDS,
            ConfigStorage.HISTORY_MARKS,
            ConfigStorage.TOMBSTONES,
            LossStorage.RECOVERY,
            LossStorage.MARKS);

    @Test
    void everyKindIsSizedRestoredAndVerified() {
        List<RecordKind<?, ?>> unseen = new ArrayList<>(PersistentState.kinds());
        PersistentStore store = new PersistentStore();
        for (PersistentCommand command : Stream.concat(
                        PersistentFormatTest.samples(), PersistentFormatTest.TOMBSTONE.stream())
                .toList()) {
            store.apply(command);
            for (StoredRecord<?, ?> record : store.state().records().toList()) {
                if (unseen.remove(record.kind())) {
                    assertDescribed(record, store.state());
                }
            }
        }

        assertThat(unseen.stream().map(RecordKind::field)).isEmpty();
    }

    private static void assertDescribed(StoredRecord<?, ?> record, PersistentState state) {
        RecordKind<?, ?> kind = record.kind();
        assertThat(record.bytes() > 0).as("%s is sized", kind.field()).isNotEqualTo(WITHOUT_SIZE.contains(kind));
        assertThat(record.isPortable()).as("%s is restored", kind.field()).isNotEqualTo(NOT_RESTORED.contains(kind));
        if (record.isPortable()) {
            assertThat(record.covers(state)).as("%s is found", kind.field()).isTrue();
            assertThat(record.missingFrom(state)).isEmpty();
        }
    }
}
