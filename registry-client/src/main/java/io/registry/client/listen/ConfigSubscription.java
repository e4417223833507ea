package io.registry.client.listen;

import io.registry.api.listen.ConfigListener;
import io.registry.api.listen.ConfigOutcome;
import io.registry.client.cache.ConfigVersion;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One listener of a configuration entry.
 *
 * <p><b>Threading</b>: the client loop offers states, and the {@link ConfigCalls} deliver them one at a time. The outcome
 * belongs to the loop, so that what a listener reports during its call arrives before the end of that call.
 */
public final class ConfigSubscription {

    private final Object owner;
    private final String subject;
    private final ConfigListener listener;
    private final boolean acceptsDiskCopy;
    private final ConfigCalls calls;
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
            boolean acceptsDiskCopy,
            ConfigCalls calls,
            Executor loop,
            Runnable onOutcome) {
        this.loop = loop;
        this.onOutcome = onOutcome;
        this.owner = owner;
        this.subject = subject;
        this.listener = listener;
        this.acceptsDiskCopy = acceptsDiskCopy;
        this.calls = calls;
    }

    public boolean is(Object otherOwner, ConfigListener otherListener) {
        return owner == otherOwner && listener == otherListener;
    }

    public boolean isOf(Object otherOwner) {
        return owner == otherOwner;
    }

    public boolean acceptsDiskCopy() {
        return acceptsDiskCopy;
    }

    public ConfigCalls calls() {
        return calls;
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

    boolean hasEnded() {
        return ended;
    }

    /** Calls the listener; returns null if it already has that text and type. */
    @Nullable
    ConfigOutcome call(ConfigVersion version) {
        if (ended || identity(version).equals(delivered)) {
            return null;
        }
        delivered = identity(version);
        loop.execute(() -> {
            calledWith = version.md5();
            reported = ConfigOutcome.APPLIED;
            called(ConfigOutcome.APPLYING);
        });
        return ConfigCalls.run(subject, () -> listener.onChange(Optional.ofNullable(version.config())));
    }

    void finish(ConfigOutcome outcome) {
        loop.execute(() -> called(outcome));
    }

    private void called(ConfigOutcome outcome) {
        ofCall = outcome;
        onOutcome.run();
    }

    private static String identity(ConfigVersion version) {
        return version.config() == null
                ? ""
                : version.md5() + " " + version.config().type();
    }
}
