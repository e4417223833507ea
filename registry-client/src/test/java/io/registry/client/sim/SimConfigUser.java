package io.registry.client.sim;

import io.registry.api.ConfigService;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.ConfigListener;
import io.registry.api.model.Config;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.SimLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of an application that follows configuration, and the operator who edits it. Each text is the place of its
 * change in the cluster's log, so a listener can tell whether it is taken back in time. Two further entries change
 * only together, and get equal texts.
 */
final class SimConfigUser {

    private static final List<String> DATA_IDS = List.of("a", "b");
    private static final List<String> PAIR = List.of("x", "y");
    private static final String GROUP = "DEFAULT_GROUP";
    private static final String ABSENT = "absent";

    /** How far a member may lag: less than the time for which a client doubts a new one. */
    private static final long LAG_MILLIS_MAX = 6_000;

    private final SimLoop time;
    private final Chance chance;
    private final ConfigService config;
    private final List<SimConfigs.Change> log;
    private final List<SimServer> servers;
    private final Consumer<String> story;
    private final Map<String, Listener> listeners = new TreeMap<>();
    private final SimJointListener pair = new SimJointListener();
    private String textOfPair = ABSENT;
    private boolean followsPair;
    private @Nullable String complaint;

    private final class Listener implements ConfigListener {
        private final String dataId;

        /** The earliest place in the log that explains what was heard; -1 is the absence before the first change. */
        private int place = -1;

        private String heard = "nothing";

        private Listener(String dataId) {
            this.dataId = dataId;
        }

        @Override
        public void onChange(Optional<Config> now) {
            Optional<String> text = now.map(Config::text);
            story.accept("listener of " + dataId + " hears " + text);
            if (text.orElse(ABSENT).equals(heard)) {
                complaint = "heard " + text + " of " + dataId + " twice";
            }
            if (text.isPresent() || place >= 0) {
                int next = log.subList(place + 1, log.size()).indexOf(new SimConfigs.Change(dataId, text.orElse(null)));
                if (next < 0) {
                    complaint = "heard " + text + " of " + dataId + " after the newer " + heard;
                }
                place += next + 1;
            }
            heard = text.orElse(ABSENT);
        }
    }

    SimConfigUser(
            SimLoop time,
            Chance chance,
            ConfigService config,
            List<SimConfigs.Change> log,
            List<SimServer> servers,
            Consumer<String> story) {
        this.time = time;
        this.chance = chance;
        this.config = config;
        this.log = log;
        this.servers = servers;
        this.story = story;
    }

    /** Edits and subscribes now and then, regardless of the application's other calls. */
    void live(long untilMillis) {
        time.after(chance.upTo(4_000), () -> {
            if (time.nowMillis() < untilMillis) {
                String dataId = chance.pick(DATA_IDS);
                if (chance.odds(0.7)) {
                    edit(dataId);
                } else {
                    toggle(dataId);
                }
                live(untilMillis);
            }
        });
    }

    private void edit(String dataId) {
        SimConfigs.Change change = new SimConfigs.Change(dataId, chance.odds(0.2) ? null : "v" + log.size());
        story.accept("edited: " + change);
        log.add(change);
        replicate();
    }

    /** Follows the pair, and changes it now and then, often twice within a client's round trip. */
    void changeSets(long untilMillis) {
        followsPair = true;
        PAIR.forEach(this::followInPair);
        changePair(untilMillis);
    }

    private void followInPair(String dataId) {
        var unused = pair.subscribe(config, dataId).whenComplete((nothing, failure) -> {
            if (failure instanceof RegistryException known && !known.isRetryable()) {
                followsPair = false;
            }
        });
    }

    private void changePair(long untilMillis) {
        time.after(chance.upTo(chance.odds(0.6) ? 10 : 8_000), () -> {
            if (time.nowMillis() < untilMillis) {
                String text = chance.odds(0.1) ? null : "v" + log.size();
                story.accept("changed the pair: " + text);
                PAIR.forEach(dataId -> log.add(new SimConfigs.Change(dataId, text)));
                textOfPair = text == null ? ABSENT : text;
                replicate();
                changePair(untilMillis);
            }
        });
    }

    private void replicate() {
        int size = log.size();
        for (SimServer server : servers) {
            time.after(
                    chance.odds(0.5) ? 0 : chance.upTo(LAG_MILLIS_MAX),
                    () -> server.configs().catchUp(size));
        }
    }

    private void toggle(String dataId) {
        Listener present = listeners.get(dataId);
        if (present == null) {
            Listener listener = new Listener(dataId);
            listeners.put(dataId, listener);
            var unused = config.subscribeAsync(dataId, GROUP, listener).whenComplete((nothing, failure) -> {
                story.accept("follows " + dataId + ": " + failure);
                if (failure instanceof RegistryException known && !known.isRetryable()) {
                    listeners.remove(dataId, listener);
                }
            });
        } else if (chance.odds(0.3)) {
            story.accept("follows no longer " + dataId);
            listeners.remove(dataId);
            config.unsubscribe(dataId, present);
        }
    }

    /** Returns which listener misses the last text; null for none. */
    @Nullable
    String difference() {
        for (Listener listener : listeners.values()) {
            Optional<String> last = log.stream()
                    .filter(change -> change.dataId().equals(listener.dataId))
                    .reduce((earlier, later) -> later)
                    .map(SimConfigs.Change::text);
            if (!last.orElse(ABSENT).equals(listener.heard)) {
                return "misses " + last + " of " + listener.dataId + ", and has " + listener.heard;
            }
        }
        if (followsPair && !pair.last().equals(List.of(textOfPair, textOfPair))) {
            return "misses " + textOfPair + " of the pair, and has " + pair.last();
        }
        return config.status().healthy() ? null : "has " + config.status();
    }

    @Nullable
    String complaint() {
        return pair.steps.stream()
                .filter(texts -> followsPair && texts.stream().distinct().count() > 1)
                .map(texts -> "saw half of a change set: " + texts)
                .findFirst()
                .orElse(complaint);
    }

    void close() {
        config.close();
    }
}
