package io.registry.server.core.push;

import static io.registry.server.core.push.PushQueue.Sender.NOT_SENT;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.distro.model.ClientId;
import io.registry.distro.port.DistroClock;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.Reserve;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.InstanceSnapshot;
import io.registry.server.core.service.PastView;
import io.registry.server.core.service.ReferenceTime;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.ServiceDelta;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes the latest state of services to their subscribers.
 *
 * <p>Each subscriber, service and filter has one slot, which is either current or behind; states are never queued. The
 * {@link PushQueue} decides when the slots of a service are served. A blocked
 * subscriber gets the latest state when its stream becomes writable. A push is delayed briefly after a response to the
 * same subscriber, because the two use different streams and the client keeps whichever arrives last. Steady responses
 * prolong that delay only to a bound; if one of them may then be older than the push, it is repeated. A push that fails
 * locally is retried and does not affect other subscribers. A list above a subscriber's {@link MessageLimit} is withheld,
 * and so are deltas to it, which would hide its size until the subscriber reconnects. Under a traffic rule, a revision that
 * leaves a subscriber's list as it is counts as acknowledged without a push.
 *
 * <p><b>Threading</b>: on the loop, unless a method states otherwise.
 */
public final class PushService implements Consumer<RegistryEvent> {

    /** Delay before an empty list is pushed to a new subscriber. Providers re-register within 3 s of reconnecting. */
    private static final Duration EMPTY_AFTER = Duration.ofSeconds(6);

    /**
     * The awaited pushes of one slot. Beyond this, a push takes the place of the one before it. The oldest stay, so that
     * a slow subscriber's acknowledgements still count.
     */
    private static final int UNACKNOWLEDGED_MAX = 4;

    /** The longest delay of a push by responses that never pause, in multiples of the settle time. */
    private static final int SETTLES_MAX = 5;

    /** One cause can fail thousands of pushes, so the log line is rate-limited. */
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(PushService.class);

    /** What is kept of a push until its outcome. {@code change} tells a delta from a full list. */
    private record Awaited(long id, boolean change, PastView view, long dirtySinceNanos) {}

    private final RegistryLoop loop;
    private final ServiceManager services;
    private final ReferenceTime time;
    private final DistroClock clock;
    private final LongSupplier nanos;
    private final PushConfig config;
    private final BooleanSupplier enabled;
    private final BooleanSupplier paused;
    private final PushObserver observer;
    private final Acknowledgements acknowledgements;
    private final PendingAcks waits;
    private final FailedPushes failedPushes;
    private final WithheldLists withheld;
    private final SubscriptionBytes bytes;
    private final Avoidances avoidances;
    final Map<ClientId, Subscriber> subscribers = new ConcurrentHashMap<>();
    final Map<ServiceKey, Topic> topics = new ConcurrentHashMap<>();

    /**
     * The last revision of a service that may list a host which the service has lost since. {@link SubscriptionState} removes
     * an entry when it finds all subscribers past it.
     */
    final Map<Topic, Long> lostHosts = new ConcurrentHashMap<>();

    /** By namespace, how many of its services have consumers. */
    private final Map<String, Integer> consumedServices = new ConcurrentHashMap<>();

    private final PushQueue queue;
    private final DeferredServices deferred;

    private Consumer<ServiceKey> firstSubscriber = service -> {};
    private volatile int slots;

    /** Failures since the last log line. */
    private long unloggedFailures;

    private long loggedMillis = Long.MIN_VALUE / 2;

    /**
     * Creates the service.
     *
     * @param nanos a monotonic clock
     * @param enabled the operator's push switch
     * @param paused whether pushes are deferred until {@link #resume}
     */
    public PushService(
            RegistryLoop loop,
            ServiceManager services,
            ReferenceTime time,
            DistroClock clock,
            LongSupplier nanos,
            PushConfig config,
            BooleanSupplier enabled,
            BooleanSupplier paused,
            PushObserver observer) {
        this.loop = loop;
        this.services = services;
        this.time = time;
        this.clock = clock;
        this.nanos = nanos;
        this.config = config;
        this.enabled = enabled;
        this.paused = paused;
        this.observer = observer;
        this.waits = new PendingAcks(loop);
        this.failedPushes = new FailedPushes(clock);
        this.withheld = new WithheldLists(loop, clock, waits, this::remove);
        this.queue = new PushQueue(loop, nanos, config, this::pushQueued);
        this.deferred = new DeferredServices(loop, enabled, topics, queue);
        this.bytes = new SubscriptionBytes(config.subscriptionBytes());
        this.avoidances = new Avoidances(bytes);
        this.acknowledgements = new Acknowledgements(loop, clock, config.ackTimeout());
    }

    /** Returns the tracker that all kinds of push share. */
    Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    /** Returns the queue, whose budget configuration notifications share. */
    PushQueue queue() {
        return queue;
    }

    /** Adds a client, which can then subscribe. */
    public void attach(ClientId client, HolderId holder, Pusher pusher) {
        subscribers.putIfAbsent(client, new Subscriber(client, holder, pusher));
    }

    /** Removes a client and its subscriptions. */
    public void detach(ClientId client) {
        Subscriber gone = subscribers.remove(client);
        if (gone == null) {
            return;
        }
        for (List<PushSlot> ofService : gone.slots.values()) {
            ofService.forEach(this::drop);
        }
        gone.slots.clear();
        avoidances.gone(client);
        bytes.gone(gone);
    }

    /** Removes a client if it has no subscriptions. */
    void detachIdle(ClientId client) {
        Subscriber subscriber = subscribers.get(client);
        if (subscriber != null && subscriber.slots.isEmpty()) {
            detach(client);
        }
    }

    /**
     * Charges a client for the memory of a watch or listener.
     *
     * @param more bytes; negative to release them
     * @throws RegistryException if a limit would be exceeded; nothing is charged then
     */
    void reserve(ClientId client, long more) {
        Subscriber subscriber = subscribers.get(client);
        if (subscriber != null) {
            bytes.check(subscriber, more);
            bytes.add(subscriber, more);
        }
    }

    /** Like {@link #reserve}, but without a limit, for memory that the client did not request. */
    void charge(ClientId client, long more) {
        Subscriber subscriber = subscribers.get(client);
        if (subscriber != null) {
            bytes.add(subscriber, more);
        }
    }

    /** Returns null if the client is not attached. */
    @Nullable
    Pusher pusher(ClientId client) {
        Subscriber subscriber = subscribers.get(client);
        return subscriber == null ? null : subscriber.pusher;
    }

    /**
     * Subscribes and returns the current state. A new subscription also gets that state as a push; a repeated one gets
     * the push that was already due, and later changes. If the subscriber's {@link Pusher#limit} does not admit the
     * state, the caller must respond with a refusal; see {@link WithheldLists}.
     */
    public ServiceAnswer subscribe(ClientId client, ServiceKey service, Selection selection) {
        Subscriber subscriber = attached(client);
        PushSlot existing = subscriber.slot(service, selection);
        boolean begins = existing == null;
        PushSlot slot = existing == null ? add(subscriber, service, selection) : existing;
        boolean moved = !slot.selection.equals(selection);
        slot.selection = selection;
        ServiceView view = services.viewOrAbsent(service);
        ServiceAnswer answer = view.answer(selection, time);
        failedPushes.gone(slot);
        slot.settleUntilMillis = clock.monotonicMillis() + config.settle().toMillis();
        if (!subscriber.pusher.limit().admits(answer)) {
            withheld.refuse(slot, answer, begins);
            return answer;
        }
        // A client that retries after a refusal may read only pushes, like a new subscriber.
        begins |= slot.sentRevision < 0;
        // A push that is under way may carry the list of the zone that the subscriber named before.
        begins |= moved;
        withheld.release(slot);
        long sentBefore = slot.sentRevision;
        slot.answered(view, answer);
        waits.acknowledged(slot);
        if (!begins) {
            // The response cannot replace a push that waits: a client that retries after a reconnect reads only pushes.
            slot.sentRevision = sentBefore;
        }
        if (begins && enabled.getAsBoolean()) {
            repeat(slot, view);
        }
        return answer;
    }

    private Subscriber attached(ClientId client) {
        Subscriber subscriber = subscribers.get(client);
        if (subscriber == null) {
            throw new RegistryException(ErrorCode.UNREGISTERED, "Connection is unregistered.");
        }
        return subscriber;
    }

    /** Replaces what a client says it avoids in a service. */
    public void avoids(ClientId client, ServiceKey service, List<Avoided> avoided) {
        Names.checkService(service);
        avoidances.put(attached(client), service, avoided);
    }

    /** Returns whether no consumer subscribes to a service here, except one that avoids some of its instances. */
    public boolean hasOnlyOneThatAvoids(ServiceKey service) {
        Topic topic = topics.get(service);
        List<ClientId> some = (topic == null ? Set.<PushSlot>of() : topic.slots)
                .stream()
                        .filter(slot -> slot.subscriber.pusher.isConsumer())
                        .map(slot -> slot.subscriber.client)
                        .distinct()
                        .limit(2)
                        .toList();
        return some.isEmpty() || (some.size() == 1 && avoidances.hasReport(some.get(0), service));
    }

    public Avoidances avoidances() {
        return avoidances;
    }

    private PushSlot add(Subscriber subscriber, ServiceKey service, Selection selection) {
        Names.checkService(service);
        Names.checkClusterFilter(selection.clusters());
        subscriber.checkFilters(service);
        bytes.check(subscriber, SubscriptionBytes.of(service, selection.clusters()));
        Topic topic = topics.get(service);
        if (topic == null) {
            topic = new Topic(services.known(service), nanos.getAsLong());
            topics.put(topic.service, topic);
        }
        if (subscriber.pusher.isConsumer() && topic.consumers++ == 0) {
            consumedServices.merge(service.namespace(), 1, Integer::sum);
            firstSubscriber.accept(topic.service);
        }
        PushSlot slot = new PushSlot(subscriber, topic, selection);
        topic.slots.add(slot);
        subscriber.add(slot);
        bytes.add(subscriber, SubscriptionBytes.of(service, selection.clusters()));
        slots = slots() + 1;
        return slot;
    }

    public void unsubscribe(ClientId client, ServiceKey service, Selection selection) {
        Subscriber subscriber = subscribers.get(client);
        PushSlot slot = subscriber == null ? null : subscriber.slot(service, selection);
        if (slot != null) {
            remove(slot);
        }
    }

    private void remove(PushSlot slot) {
        drop(slot);
        slot.subscriber.remove(slot);
    }

    /** Delays pushes of a service because the client is about to get a query response. From any thread. */
    public void answering(ClientId client, ServiceKey service) {
        Subscriber subscriber = subscribers.get(client);
        List<PushSlot> ofService = subscriber == null ? null : subscriber.slots.get(service);
        if (ofService != null) {
            long until = clock.monotonicMillis() + config.settle().toMillis();
            for (PushSlot slot : ofService) {
                slot.settleUntilMillis = until;
            }
        }
    }

    /** Reports the revision of the query response, after {@link #answering}. From any thread. */
    public void answered(ClientId client, ServiceKey service, long revision) {
        Subscriber subscriber = subscribers.get(client);
        List<PushSlot> ofService = subscriber == null ? null : subscriber.slots.get(service);
        if (ofService == null) {
            return;
        }
        for (PushSlot slot : ofService) {
            if (slot.pushedRevision != revision) {
                slot.queried = true;
            }
        }
        if (services.revision(service) == revision) {
            return;
        }
        // The service changed in between, and its push may have overtaken the response. Push again.
        loop.post(() -> {
            for (PushSlot slot : ofService) {
                slot.sentRevision = Math.min(slot.sentRevision, revision);
                postpone(slot);
            }
        });
    }

    /** Calls back when the current subscribers have acknowledged the current revision or the timeout expires. */
    public void awaitAcks(ServiceKey service, Duration timeout, Consumer<AckStatus> then) {
        Topic topic = topics.get(service);
        if (topic != null && topic.pending != null) {
            // The caller is held up until the change is out.
            queue.changed(topic, true);
        }
        waits.await(service, services.revision(service), topic == null ? Set.of() : topic.slots, timeout, then);
    }

    public void acknowledged(ClientId client, long id, boolean success) {
        acknowledgements.acknowledged(client, id, success);
    }

    boolean canPush(Pusher pusher) {
        return pusher.isReady() && !paused.getAsBoolean();
    }

    /** Sends the pushes that were deferred during a pause. */
    public void resume() {
        subscribers.keySet().stream().sorted().forEach(client -> loop.post(() -> ready(client)));
    }

    /** Sends deferred pushes after the subscriber has become writable. */
    public void ready(ClientId client) {
        Subscriber subscriber = subscribers.get(client);
        if (subscriber == null) {
            return;
        }
        int left = pushWaiting(subscriber, subscriber.blocked, 0, PushQueue.SLICE_PUSHES);
        left = pushWaiting(subscriber, subscriber.awaitingBudget, Long.MAX_VALUE, left);
        if (left == 0) {
            loop.post(() -> ready(client));
        }
    }

    /** Pushes to waiting slots while {@code bytesOfOne} fit, and returns the unused part of {@code allowed}. */
    private int pushWaiting(Subscriber subscriber, Set<PushSlot> waiting, long bytesOfOne, int allowed) {
        int left = allowed;
        // A slow reader becomes ready often, so stop at the first slot that does not fit instead of scanning all.
        while (left > 0 && !waiting.isEmpty() && canPush(subscriber.pusher) && subscriber.pusher.hasRoom(bytesOfOne)) {
            PushSlot next = waiting.iterator().next();
            waiting.remove(next);
            if (tryPush(next) != NOT_SENT) {
                left--;
            }
        }
        return left;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.ServiceChanged changed) {
            Topic topic = topics.get(changed.service());
            if (topic != null) {
                queue.changed(topic, changed.urgent() || topic.protectionShown);
                topic.protectionShown = false;
            }
        }
    }

    /** Notes that a service is about to lose a host, which its subscribers may keep for longer. */
    public void losesHost(ServiceKey service) {
        Topic topic = topics.get(service);
        if (topic != null) {
            lostHosts.merge(topic, services.revision(service), Math::max);
        }
    }

    /** Returns how many subscriptions there are. From any thread. */
    public int slots() {
        return slots;
    }

    /** Returns how many subscriptions a service has, without those of mirrors. */
    public int consumers(ServiceKey service) {
        Topic topic = topics.get(service);
        return topic == null ? 0 : topic.consumers;
    }

    /** Returns the namespaces that have subscriptions, without those of mirrors. From any thread. */
    public Set<String> namespacesOfConsumers() {
        return Set.copyOf(consumedServices.keySet());
    }

    /** Returns the zones that a service's subscribers are in, if it has a rule for them. */
    public Set<String> zonesOfSubscribers(ServiceView service) {
        Topic topic = topics.get(service.key());
        Set<String> zones = new HashSet<>();
        for (PushSlot slot : topic == null ? Set.<PushSlot>of() : topic.slots) {
            String zone = service.zoneOf(slot.selection.viewer());
            if (zone != null) {
                zones.add(zone);
            }
        }
        return zones;
    }

    /** Sets who is told that a service is about to get its first subscriber that is no mirror. Call before the first turn. */
    public void onFirstSubscriber(Consumer<ServiceKey> listener) {
        firstSubscriber = listener;
    }

    /** Returns the estimated memory of subscriptions and watches. From any thread. */
    public long subscriptionBytes() {
        return bytes.held();
    }

    /** Returns who holds those bytes. From any thread. */
    public Reserve<HolderId> subscriptionHolders() {
        return bytes.holders();
    }

    /** Returns how many batches wait in the queue. From any thread. */
    public int queued() {
        return queue.size();
    }

    /** Returns how many pushes wait for their acknowledgement. */
    public int outstanding() {
        return acknowledgements.size();
    }

    /** Returns the subscriptions whose pushes fail. */
    public List<LaggingSubscription> behind() {
        return failedPushes.list();
    }

    /** Returns the subscriptions whose list is too large to send. */
    public List<WithheldList> withheld() {
        return withheld.list();
    }

    /** Returns those of the services with subscribers that are wanted, in order. From any thread. */
    public List<ServiceKey> subscribedServices(Predicate<ServiceKey> wanted) {
        return topics.keySet().stream().filter(wanted).sorted().toList();
    }

    /** Visits the client and the filter of each subscription of a service. From any thread. */
    public void forSubscribers(ServiceKey service, BiConsumer<ClientId, String> each) {
        Topic topic = topics.get(service);
        if (topic != null) {
            topic.slots.forEach(slot -> each.accept(slot.subscriber.client, slot.selection.clusters()));
        }
    }

    /** Returns the services that a client subscribes to, with the filters. From any thread. */
    public Map<ServiceKey, List<String>> subscriptions(ClientId client) {
        return subscriptions(client, any -> true);
    }

    /** Returns those of a client's {@link #subscriptions(ClientId) subscriptions} whose service is wanted. */
    public Map<ServiceKey, List<String>> subscriptions(ClientId client, Predicate<ServiceKey> wanted) {
        Subscriber subscriber = subscribers.get(client);
        Map<ServiceKey, List<String>> found = new LinkedHashMap<>();
        if (subscriber != null) {
            subscriber.slots.forEach((service, ofService) -> {
                if (wanted.test(service)) {
                    found.put(
                            service,
                            ofService.stream()
                                    .map(slot -> slot.selection.clusters())
                                    .toList());
                }
            });
        }
        return found;
    }

    /**
     * Repeats the subscribe response as a push, because a client that resubscribes after a reconnect reads only pushes.
     * An empty list is delayed, and dropped if the service changes: providers that lost their connection together with
     * the subscriber are probably reconnecting too.
     */
    private void repeat(PushSlot slot, ServiceView view) {
        if (view.hasInstances()) {
            slot.sentRevision = view.revision() - 1;
            // A pending batch will include the slot, which saves a timer for each subscription of a busy service.
            if (slot.topic.pending == null) {
                whenDue(slot, queue::behind);
            }
            return;
        }
        long revision = view.revision();
        loop.after(EMPTY_AFTER, () -> {
            if (slot.sentRevision == revision) {
                slot.sentRevision = revision - 1;
                queue.behind(slot);
            }
        });
    }

    /** Serves a slot whose turn in the queue has come. */
    private long pushQueued(PushSlot slot) {
        if (enabled.getAsBoolean()) {
            return tryPush(slot);
        }
        deferred.add(slot.topic.service);
        return NOT_SENT;
    }

    /** Pushes the latest state to a slot, or defers the push. Returns the same as {@link PushQueue.Sender}. */
    private long tryPush(PushSlot slot) {
        if (slot.dropped || !isBehind(slot) || skipUnchanged(slot)) {
            slot.dirtySinceNanos = 0;
            slot.hold = null;
            return NOT_SENT;
        }
        long now = clock.monotonicMillis();
        if (slot.settleUntilMillis <= now) {
            slot.hold = null;
        } else if (slot.hold == null && slot.retryAtMillis <= now) {
            long until = now + SETTLES_MAX * config.settle().toMillis();
            slot.hold = new PushSlot.Hold(until, services.revision(slot.topic.service));
        }
        if (slot.dueMillis() > now) {
            postpone(slot);
            return NOT_SENT;
        }
        Subscriber subscriber = slot.subscriber;
        try {
            if (canPush(subscriber.pusher)) {
                return send(slot);
            }
            subscriber.blocked.add(slot);
            slot.forgetSent();
        } catch (RuntimeException | StackOverflowError e) {
            failed(subscriber.client, slot.topic.service, e);
            slot.forgetSent();
            slot.retryAtMillis = clock.monotonicMillis() + config.retryDelay().toMillis();
            whenDue(slot, queue::behind);
        }
        return NOT_SENT;
    }

    /** Brings a slot up to date without a push, if the changes concern only instances that its subscriber is not shown. */
    private boolean skipUnchanged(PushSlot slot) {
        if (!slot.mayBeUnchanged()) {
            return false;
        }
        ServiceView view = services.viewOrAbsent(slot.topic.service);
        ServiceAnswer answer = view.answer(slot.selection, time);
        if (!slot.hasList(answer.payload())) {
            return false;
        }
        slot.sent(view, answer);
        if (slot.outstanding == 0) {
            slot.acknowledged(view.past());
            waits.acknowledged(slot);
        } else {
            slot.unchanged = view.past();
        }
        return true;
    }

    /** Tries again when the slot is due. It has had its turn, so it does not queue again. */
    private void postpone(PushSlot slot) {
        if (slot.postponed) {
            return;
        }
        slot.postponed = true;
        whenDue(slot, due -> {
            due.postponed = false;
            tryPush(due);
        });
    }

    /** Counts and logs a local push failure, which is a bug. The caller retries. */
    void failed(ClientId client, Object about, Throwable cause) {
        observer.over(0, false);
        unloggedFailures++;
        long now = clock.monotonicMillis();
        if (now - loggedMillis >= LOG_INTERVAL.toMillis()) {
            loggedMillis = now;
            LOG.error("pushes failed, will retry: count={} client={} about={}", unloggedFailures, client, about, cause);
            unloggedFailures = 0;
        }
    }

    /** A removed service has revision 0, and its subscribers need one empty list. */
    private boolean isBehind(PushSlot slot) {
        long revision = services.revision(slot.topic.service);
        return revision == 0 ? slot.sentRevision != 0 : slot.sentRevision < revision;
    }

    /** Sends the latest state. Returns {@code NOT_SENT} if it is too large, or must wait for the outbound budget. */
    private long send(PushSlot slot) {
        ServiceView view = services.viewOrAbsent(slot.topic.service);
        ServiceAnswer answer = view.answer(slot.selection, time);
        if (!slot.subscriber.pusher.limit().admits(answer)) {
            failedPushes.gone(slot);
            withheld.withhold(slot, answer);
            return NOT_SENT;
        }
        withheld.fits(slot);
        ServiceDelta delta = delta(slot, answer);
        long length = (delta == null ? answer.payload() : delta.put()).length();
        if (!slot.subscriber.pusher.hasRoom(length)) {
            slot.subscriber.awaitingBudget.add(slot);
            slot.forgetSent();
            return NOT_SENT;
        }
        long id = acknowledgements.nextId();
        long dirtySince = slot.dirtySinceNanos == 0 ? nanos.getAsLong() : slot.dirtySinceNanos;
        slot.queried = false;
        slot.subscriber.pusher.send(push(slot, id, answer, delta));
        slot.dirtySinceNanos = 0;
        PastView sent = view.past();
        slot.sent(view, answer);
        endHold(slot);
        observer.sent(nanos.getAsLong() - dirtySince, answer.payload().count() == 0);
        if (!slot.subscriber.pusher.acknowledges()) {
            slot.acknowledged(sent);
            waits.acknowledged(slot);
            return length;
        }
        await(slot, new Awaited(id, delta != null, sent, dirtySince));
        return length;
    }

    /** Repeats the push that has just left if a response from the time of its hold may be older, and still under way. */
    private void endHold(PushSlot slot) {
        PushSlot.Hold hold = slot.hold;
        slot.hold = null;
        if (hold != null && hold.revision() != slot.sentRevision && slot.settleUntilMillis > clock.monotonicMillis()) {
            slot.hold = new PushSlot.Hold(slot.settleUntilMillis, slot.sentRevision);
            slot.sentRevision = hold.revision();
            whenDue(slot, queue::behind);
        }
    }

    private void await(PushSlot slot, Awaited push) {
        boolean replaces = slot.unacknowledged >= UNACKNOWLEDGED_MAX && acknowledgements.forget(slot.outstanding);
        if (!replaces) {
            slot.unacknowledged++;
        }
        slot.outstanding = push.id();
        acknowledgements.await(push.id(), slot.subscriber.client, outcome -> over(slot, push, outcome));
    }

    /** Returns the delta since the last push, or null if the full list must be sent. */
    private @Nullable ServiceDelta delta(PushSlot slot, ServiceAnswer answer) {
        InstanceSnapshot lastSent = slot.lastSent;
        return lastSent == null ? null : slot.topic.deltas.between(lastSent, answer.payload());
    }

    private static Push push(PushSlot slot, long id, ServiceAnswer answer, @Nullable ServiceDelta delta) {
        slot.lastSent = slot.subscriber.pusher.takesChanges() ? answer.payload().snapshot() : null;
        if (delta == null) {
            slot.fullPushId = id;
            return new Push.Service(id, answer);
        }
        ServiceAnswer put = new ServiceAnswer(answer.service(), answer.clusters(), delta.put(), answer.lastRefTime());
        return new Push.Change(id, delta, put);
    }

    private void over(PushSlot slot, Awaited push, Acknowledgements.Outcome outcome) {
        slot.unacknowledged--;
        PastView sent = push.view();
        boolean acknowledged = outcome == Acknowledgements.Outcome.ACKNOWLEDGED;
        observer.over(nanos.getAsLong() - push.dirtySinceNanos(), acknowledged);
        // If nothing is outstanding, a newer push has completed, and this older failure no longer matters.
        if (acknowledged || (slot.outstanding != 0 && !slot.dropped)) {
            failedPushes.over(slot, acknowledged);
        }
        if (acknowledged) {
            PastView unchanged = slot.outstanding == push.id() ? slot.unchanged : null;
            slot.acknowledged(unchanged == null ? sent : unchanged);
            waits.acknowledged(slot);
        }
        boolean change = push.change();
        // A rejected delta invalidates all later deltas. Send one full list to recover.
        boolean misfit = change && outcome == Acknowledgements.Outcome.REFUSED && push.id() > slot.fullPushId;
        if (slot.outstanding != push.id() && !misfit) {
            return;
        }
        slot.outstanding = 0;
        if (!acknowledged && !slot.dropped) {
            slot.forgetSent();
            slot.sentRevision = Math.min(slot.acknowledgedRevision, sent.revision() - 1);
            if (outcome == Acknowledgements.Outcome.REFUSED && !change) {
                slot.retryAtMillis =
                        clock.monotonicMillis() + config.retryDelay().toMillis();
            }
            whenDue(slot, queue::behind);
        }
    }

    private void whenDue(PushSlot slot, Consumer<PushSlot> then) {
        long delay = slot.dueMillis() - clock.monotonicMillis();
        if (delay <= 0) {
            loop.post(() -> then.accept(slot));
        } else {
            loop.after(Duration.ofMillis(delay), () -> then.accept(slot));
        }
    }

    private void drop(PushSlot slot) {
        slot.dropped = true;
        // Timers and awaited pushes keep the slot for a while.
        slot.forgetSent();
        if (slot.topic.slots.remove(slot)) {
            slots = slots() - 1;
            if (slot.subscriber.pusher.isConsumer() && --slot.topic.consumers == 0) {
                consumedServices.computeIfPresent(
                        slot.topic.service.namespace(), (namespace, count) -> count == 1 ? null : count - 1);
            }
            if (slot.topic.slots.isEmpty()) {
                topics.remove(slot.topic.service);
                lostHosts.remove(slot.topic);
                slot.topic.deltas.clear();
            }
        }
        slot.subscriber.blocked.remove(slot);
        slot.subscriber.awaitingBudget.remove(slot);
        bytes.add(slot.subscriber, -SubscriptionBytes.of(slot.topic.service, slot.selection.clusters()));
        waits.gone(slot);
        withheld.release(slot);
        failedPushes.gone(slot);
    }
}
