package io.registry.client.listen;

import io.registry.api.listen.ConfigOutcome;
import io.registry.client.cache.ConfigVersion;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one configuration listener, or all that share a task for the end of their calls. States that arrive during the
 * calls are merged.
 *
 * <p><b>Threading</b>: the client loop offers states, and the mailbox delivers them.
 */
public final class ConfigCalls implements Mailbox.Recipient {

    private static final Logger log = LoggerFactory.getLogger(ConfigCalls.class);

    private final String subject;
    private final @Nullable Runnable after;
    private final Mailbox mailbox;

    /** Never edited, so that the mailbox takes all states of an offer or none. */
    private final AtomicReference<Map<ConfigSubscription, ConfigVersion>> next = new AtomicReference<>(Map.of());

    public ConfigCalls(String subject, @Nullable Executor executor, @Nullable Runnable after, ListenerThreads threads) {
        this.subject = subject;
        this.after = after;
        this.mailbox = new Mailbox(threads, executor, this);
    }

    /** Returns the task that follows the calls; null for a listener that stands alone. */
    public @Nullable Runnable after() {
        return after;
    }

    /** Gives each listener its state. Those that share their calls get them in one step. */
    public static void offer(Map<ConfigSubscription, ConfigVersion> states) {
        Map<ConfigCalls, Map<ConfigSubscription, ConfigVersion>> byCalls = new LinkedHashMap<>();
        states.forEach(
                (subscription, version) -> byCalls.computeIfAbsent(subscription.calls(), any -> new LinkedHashMap<>())
                        .put(subscription, version));
        byCalls.forEach(ConfigCalls::add);
    }

    private void add(Map<ConfigSubscription, ConfigVersion> states) {
        next.updateAndGet(pending -> {
            Map<ConfigSubscription, ConfigVersion> merged = new LinkedHashMap<>(pending);
            merged.putAll(states);
            return merged;
        });
        mailbox.signal();
    }

    @Override
    public String subject() {
        return subject;
    }

    @Override
    public boolean hasPending() {
        return !Objects.requireNonNull(next.get()).keySet().stream().allMatch(ConfigSubscription::hasEnded);
    }

    @Override
    public void deliver() {
        Map<ConfigSubscription, ConfigOutcome> called = new LinkedHashMap<>();
        next.getAndSet(Map.of()).forEach((subscription, version) -> {
            ConfigOutcome outcome = subscription.call(version);
            if (outcome != null) {
                called.put(subscription, outcome);
            }
        });
        ConfigOutcome ofAll = after == null || called.isEmpty() ? ConfigOutcome.APPLIED : run(subject, after);
        called.forEach((subscription, own) -> subscription.finish(own.equals(ConfigOutcome.APPLIED) ? ofAll : own));
    }

    static ConfigOutcome run(String subject, Runnable callback) {
        try {
            callback.run();
            return ConfigOutcome.APPLIED;
        } catch (Throwable e) { // a failing listener must not affect the others
            log.warn("listener failed: {}", subject, withoutMessage(e));
            return ConfigOutcome.rejected(e.getClass().getName());
        }
    }

    /** A parser's message often quotes the text. */
    private static Throwable withoutMessage(Throwable failure) {
        Throwable shown = new Throwable(failure.getClass().getName());
        shown.setStackTrace(failure.getStackTrace());
        return shown;
    }
}
