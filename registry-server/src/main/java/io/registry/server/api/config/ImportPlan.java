package io.registry.server.api.config;

import com.google.common.base.Utf8;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.http.RecordJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an import or a clone beside those that are stored.
 *
 * @param token changes with any entry on either side
 */
record ImportPlan(List<Step> steps, String token) {

    /** What encryption adds to a text, apart from doubling it. */
    private static final int PADDING_MAX = 64;

    record Step(ConfigKey key, Draft draft, @Nullable ConfigEntry before, List<String> differences) {

        private long bytes() {
            long plain = Utf8.encodedLength(Objects.requireNonNull(draft.text()));
            return key.dataId().startsWith("cipher-") ? 2 * plain + PADDING_MAX : plain;
        }

        private ChangeSet.Item item() {
            return ChangeSet.Item.put(key, Precondition.of(before), draft)
                    .expecting(before == null ? null : before.changedMillis());
        }
    }

    static ImportPlan of(ConfigArchive archive, ConfigOperator configuration, Origin origin) {
        List<Step> steps = new ArrayList<>();
        Hasher token = Hashing.sha256().newHasher();
        archive.entries().forEach((key, draft) -> {
            ConfigEntry before = configuration.get(key);
            List<String> differences = before == null
                    ? List.of()
                    : EntryDifferences.between(
                            configuration.encryption(), key, before, configuration.preview(origin, key, draft, before));
            steps.add(new Step(key, draft, before, differences));
            token.putUnencodedChars(key.toString())
                    .putBytes(RecordJson.bytes(draft))
                    .putLong(before == null ? 0 : before.writeId());
        });
        configuration.checks().checkRoom((int)
                steps.stream().filter(step -> step.before() == null).count());
        return new ImportPlan(steps, token.hash().toString());
    }

    /** Returns the change sets that create the new entries, and with {@code replacing} write those that differ. */
    List<List<ChangeSet.Item>> sets(boolean replacing) {
        List<List<ChangeSet.Item>> sets = new ArrayList<>();
        List<ChangeSet.Item> last = new ArrayList<>();
        long bytes = 0;
        for (Step step : steps) {
            if (step.before() == null || replacing && !step.differences().isEmpty()) {
                if (sets.isEmpty()
                        || last.size() == ChangeSet.ENTRIES_MAX
                        || bytes + step.bytes() > ChangeSet.BYTES_MAX) {
                    last = new ArrayList<>();
                    sets.add(last);
                    bytes = 0;
                }
                last.add(step.item());
                bytes += step.bytes();
            }
        }
        return sets;
    }
}
