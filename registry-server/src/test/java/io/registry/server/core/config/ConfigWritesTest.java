package io.registry.server.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.event.EventBus;
import io.registry.server.core.persistent.ConfigEntry;
import io.registry.server.core.persistent.ConfigKey;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentStore;
import org.junit.jupiter.api.Test;

class ConfigWritesTest {
    private final PersistentStore store = new PersistentStore();
    private final ConfigWrites writes = new ConfigWrites(new EventBus());

    @Test
    void aConditionalWriteThatIsAppliedTwiceHasSucceeded() {
        writes.begin(1);

        apply(1);
        apply(1);

        assertThat(writes.end(1)).isEqualTo(ConfigWrites.Outcome.DONE);
    }

    @Test
    void theSecondOfTwoConditionalWritesConflicts() {
        writes.begin(2);

        apply(1);
        apply(2);

        assertThat(writes.end(2)).isEqualTo(ConfigWrites.Outcome.CONFLICT);
    }

    private void apply(long writeId) {
        ConfigEntry entry = new ConfigEntry("text", "new", "text", "", "", 0, 0, writeId);
        writes.accept(store.apply(new PersistentCommand.PutConfig(new ConfigKey("", "g", "d"), entry, "old")));
    }
}
