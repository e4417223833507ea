package io.registry.client.sim;

import io.registry.api.ConfigService;
import io.registry.api.listen.ConfigListener;
import io.registry.api.model.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Follows several entries with listeners that take their changes in one step. */
final class SimJointListener {

    private final Map<String, String> texts = new TreeMap<>();

    /** The texts after each step, in the order of their data ids. */
    final List<List<String>> steps = new ArrayList<>();

    private final Runnable step = this::note;

    private void note() {
        steps.add(List.copyOf(texts.values()));
    }

    CompletionStage<Void> subscribe(ConfigService config, String dataId) {
        return config.subscribeAsync(dataId, "DEFAULT_GROUP", new ConfigListener() {
            @Override
            public void onChange(Optional<Config> now) {
                texts.put(dataId, now.map(Config::text).orElse("absent"));
            }

            @Override
            public Runnable afterChanges() {
                return step;
            }
        });
    }

    List<String> last() {
        return steps.isEmpty() ? List.of() : steps.get(steps.size() - 1);
    }
}
