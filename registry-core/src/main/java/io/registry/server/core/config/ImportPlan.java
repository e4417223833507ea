package io.registry.server.core.config;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an import or a clone beside those that are stored.
 *
 * @param token changes with any entry on either side
 */
public record ImportPlan(List<Step> steps, String token) {

    /** {@code lost} says that listeners keep another content, which even the write of an equal one must replace. */
    public record Step(
            ConfigKey key, Draft draft, @Nullable ConfigEntry before, List<String> differences, boolean lost) {

        private Item item() {
            return Item.put(key, Precondition.of(before), draft)
                    .expecting(before == null ? null : before.changedMillis());
        }
    }

    /** Throws {@code OVER_LIMIT} if there is no room for the new entries. */
    public static ImportPlan of(Map<ConfigKey, Draft> entries, ConfigOperator configuration, Origin origin) {
        List<Step> steps = new ArrayList<>();
        Hasher token = Hashing.sha256().newHasher();
        entries.forEach((key, draft) -> {
            ConfigEntry before = configuration.get(key);
            List<String> differences = before == null
                    ? List.of()
                    : EntryDifferences.between(
                            configuration.encryption(), key, before, configuration.preview(origin, key, draft, before));
            steps.add(new Step(
                    key, draft, before, differences, configuration.texts(key).loss() != null));
            token.putUnencodedChars(key + " " + draft).putLong(before == null ? 0 : before.writeId());
        });
        configuration.checks().checkRoom((int)
                steps.stream().filter(step -> step.before() == null).count());
        return new ImportPlan(steps, token.hash().toString());
    }

    /** Returns the change sets that create the new entries, and with {@code replacing} write those that differ. */
    public List<List<Item>> sets(boolean replacing) {
        return ChangeSet.divide(steps.stream()
                .filter(step -> step.before() == null
                        || replacing && (step.lost() || !step.differences().isEmpty()))
                .map(Step::item)
                .toList());
    }

    List<ConfigKey> keys(boolean existing) {
        return steps.stream()
                .filter(step -> (step.before() != null) == existing)
                .map(Step::key)
                .toList();
    }
}
