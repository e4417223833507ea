package io.registry.client.listen;

import io.registry.api.listen.ConfigListener;
import io.registry.api.listen.ConfigOutcome;
import io.registry.client.cache.ConfigVersion;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener of a configuration entry. States that arrive during a callback are merged.
 *
 * <p><b>Threading</b>: the client loop offers states, and the mailbox delivers them one at a time. The outcome
 * belongs to the loop, so that what a listener reports during its call arrives before the end of that call.
 */
public final class ConfigSubscription implements Mailbox.Recipient {

    private static final Logger log = LoggerFactory.getLogger(ConfigSubscription.class);

    private final Object owner;
    private final String subject;
    private final ConfigListener listener;
    private final Mailbox mailbox;
    private final AtomicReference<@Nullable ConfigVersion> next = new AtomicReference<>();
    private volatile boolean ended;

    /** The MD5 and type of the last state delivered; null before the first. Written by one call at a time. */
    private @Nullable String delivered;

    private final Executor loop;
    private final Runnable onOutcome;

    /** The MD5 of the state that the two outcomes are about; null before the first call. */
    private @Nullable String calledWith;

    private ConfigOutcome ofCall = ConfigOutcome.APPLYING;
    private ConfigOutcome reported = ConfigOutcome.APPLIED;

    /**
     * Creates a subscription that has delivered nothing.
     *
     * @param subject names the entry in logs
     * @param onOutcome runs on the loop when {@link #outcome} may have changed
     */
    public ConfigSubscription(
            Object owner,
            String subject,
            ConfigListener listener,
            @Nullable Executor executor,
            ListenerThreads threads,
            Executor loop,
            Runnable onOutcome) {
        this.loop = loop;
        this.onOutcome = onOutcome;
        this.owner = owner;
        this.subject = subject;
        this.listener = listener;
        this.mailbox = new Mailbox(threads, executor, this);
    }

    public boolean is(Object otherOwner, ConfigListener otherListener) {
        return owner == otherOwner && listener == otherListener;
    }

    public boolean isOf(Object otherOwner) {
        return owner == otherOwner;
    }

    /** Delivers a state unless the listener already has its text and type. */
    public void offer(ConfigVersion version) {
        next.set(version);
        mailbox.signal();
    }

    /** Returns what the listener has made of a text. */
    public ConfigOutcome outcome(String md5) {
        if (!md5.equals(calledWith)) {
            return ConfigOutcome.APPLYING;
        }
        return reported.state().compareTo(ofCall.state()) <= 0 ? reported : ofCall;
    }

    /** Takes the application's own word, if it is about the text of the last call. */
    public void report(String md5, ConfigOutcome outcome) {
        if (md5.equals(calledWith)) {
            reported = outcome;
            onOutcome.run();
        }
    }

    public void end() {
        ended = true;
    }

    @Override
    public String subject() {
        return subject;
    }

    @Override
    public boolean hasPending() {
        return !ended && next.get() != null;
    }

    @Override
    public void deliver() {
        ConfigVersion version = next.getAndSet(null);
        if (version == null || ended || identity(version).equals(delivered)) {
            return;
        }
        delivered = identity(version);
        loop.execute(() -> {
            calledWith = version.md5();
            reported = ConfigOutcome.APPLIED;
            called(ConfigOutcome.APPLYING);
        });
        ConfigOutcome outcome = call(version);
        loop.execute(() -> called(outcome));
    }

    private void called(ConfigOutcome outcome) {
        ofCall = outcome;
        onOutcome.run();
    }

    private ConfigOutcome call(ConfigVersion version) {
        try {
            listener.onChange(Optional.ofNullable(version.config()));
            return ConfigOutcome.APPLIED;
        } catch (Throwable e) { // a failing listener must not affect the others
            log.warn("listener failed: {}", subject, withoutMessage(e));
            return ConfigOutcome.rejected(e.getClass().getName());
        }
    }

    private static String identity(ConfigVersion version) {
        return version.config() == null
                ? ""
                : version.md5() + " " + version.config().type();
    }

    /** A parser's message often quotes the text. */
    private static Throwable withoutMessage(Throwable failure) {
        Throwable shown = new Throwable(failure.getClass().getName());
        shown.setStackTrace(failure.getStackTrace());
        return shown;
    }
}
