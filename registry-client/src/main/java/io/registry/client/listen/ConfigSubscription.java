package io.registry.client.listen;

import io.registry.api.listen.ConfigListener;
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
 * <p><b>Threading</b>: the client loop offers states, and the mailbox delivers them one at a time.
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

    /**
     * Creates a subscription that has delivered nothing.
     *
     * @param subject names the entry in logs
     */
    public ConfigSubscription(
            Object owner,
            String subject,
            ConfigListener listener,
            @Nullable Executor executor,
            ListenerThreads threads) {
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
        try {
            listener.onChange(Optional.ofNullable(version.config()));
        } catch (Throwable e) { // a failing listener must not affect the others
            log.warn("listener failed: {}", subject, withoutMessage(e));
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
