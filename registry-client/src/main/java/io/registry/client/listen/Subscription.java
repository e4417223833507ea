package io.registry.client.listen;

import io.registry.api.listen.ServiceChange;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.InstanceSelector;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener with its selector and the last list delivered. Lists that arrive during a callback are coalesced.
 *
 * <p><b>Threading</b>: the client loop offers lists, and the mailbox delivers them one at a time.
 */
final class Subscription implements Mailbox.Recipient {

    private static final Logger log = LoggerFactory.getLogger(Subscription.class);

    private final Object owner;
    private final ServiceKey service;
    private final InstanceSelector selector;
    private final ServiceListener listener;
    private final Mailbox mailbox;
    private final AtomicReference<@Nullable List<Instance>> next = new AtomicReference<>();

    private volatile boolean ended;

    /** Written by one call at a time. */
    private List<Instance> delivered = List.of();

    Subscription(
            Object owner,
            ServiceKey service,
            InstanceSelector selector,
            ServiceListener listener,
            @Nullable Executor executor,
            ListenerThreads threads) {
        this.owner = owner;
        this.service = service;
        this.selector = selector;
        this.listener = listener;
        this.mailbox = new Mailbox(threads, executor, this);
    }

    boolean is(Object otherOwner, InstanceSelector otherSelector, ServiceListener otherListener) {
        return owner == otherOwner && listener == otherListener && selector.equals(otherSelector);
    }

    boolean isOf(Object otherOwner) {
        return owner == otherOwner;
    }

    void offer(List<Instance> instances) {
        next.set(instances);
        mailbox.signal();
    }

    void end() {
        ended = true;
    }

    @Override
    public String subject() {
        return "service=" + service;
    }

    @Override
    public boolean hasPending() {
        return !ended && next.get() != null;
    }

    @Override
    public void deliver() {
        List<Instance> instances = next.getAndSet(null);
        if (instances == null || ended) {
            return;
        }
        try {
            ServiceChange change = Difference.between(service, delivered, selector.select(instances));
            delivered = change.instances();
            if (!change.isEmpty()) {
                listener.onChange(change);
            }
        } catch (Throwable e) { // a failing listener must not affect the others
            log.warn("listener failed: service={} listener={}", service, listener, e);
        }
    }
}
