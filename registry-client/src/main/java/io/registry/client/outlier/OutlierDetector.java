package io.registry.client.outlier;

import io.registry.api.select.Outliers;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds and avoids the outliers of one service. Each call has one result: it is bad if it fails or becomes {@linkplain
 * OpenCalls late}, whichever comes first. A bad call is {@linkplain Provider evidence} to the degree that it is rare among
 * the {@linkplain RecentCalls peers}. An outlier that fails returns only if they fail too, since a pause of this process
 * makes all open calls late.
 *
 * <p><b>Threading</b>: any thread. A choice takes the lock only if it has drawn an outlier.
 */
public final class OutlierDetector implements Outliers {

    /** Hears of each change, in order and under the detector's lock, so it must not block. */
    public interface Listener {

        /** {@code cause} describes the last bad call. */
        void setAside(String address, String cause);

        /** Hears of a further bad call of a provider that stays aside. */
        default void failedTrial(String address, String cause) {}

        void takenBack(String address, String reason);
    }

    /** A provider that is first called this long after the service was is a new process, and not just new to us. */
    private static final long NEWCOMER = Duration.ofSeconds(10).toNanos();

    private static final long WARM_UP = Duration.ofMinutes(1).toNanos();

    /** An address that has not been drawn or called for this long has most likely left the list. */
    private static final long UNUSED_MAX = Duration.ofHours(1).toNanos();

    /** Beyond this, the address that has been unused for longest is forgotten. */
    private static final int PROVIDERS_MAX = 20_000;

    /** With half of the weight set aside, one choice in 65,000 needs more draws, and reads the whole list instead. */
    private static final int DRAWS_MAX = 16;

    /** If the peers fail this often, one good trial is enough: several in a row are more than they could show. */
    private static final double PEERS_FLAWED = 0.1;

    /** If the peers fail this often, avoiding a provider gains little and adds to their load. */
    private static final double PEERS_NO_BETTER = 0.5;

    private final LongSupplier clockNanos;
    private final DoubleSupplier random;
    private final Listener listener;

    /** Guards all fields below. {@code aside} and {@code allWell} are also read without it. */
    private final ReentrantLock lock = new ReentrantLock();

    /** In the order of their last use. */
    private final Map<String, Provider> providers = new LinkedHashMap<>(16, 0.75f, true);

    /** For each address that is set aside, since when. */
    private final Map<String, Long> aside = new ConcurrentHashMap<>();

    private final RecentCalls recent = new RecentCalls();

    /** How calls have ended, however late. Only a failure is bad here. */
    private final RecentCalls ends = new RecentCalls();

    private final OpenCalls<WatchedCall> open = new OpenCalls<>();
    private volatile boolean allWell = true;
    private long calls;
    private long firstCallAt;

    /** {@code random} returns numbers from 0 (inclusive) to 1 (exclusive), on any thread. */
    public OutlierDetector(LongSupplier clockNanos, DoubleSupplier random, Listener listener) {
        this.clockNanos = clockNanos;
        this.random = random;
        this.listener = listener;
    }

    @Override
    public boolean allWell() {
        return allWell;
    }

    @Override
    public <T> T choose(List<T> candidates, Supplier<T> draw, Function<T, String> address, ToDoubleFunction<T> weight) {
        T drawn = draw.get();
        if (allWell || aside.isEmpty() || !aside.containsKey(address.apply(drawn))) {
            return drawn;
        }
        Set<String> avoided = avoided(candidates, address);
        for (int i = 0; i < DRAWS_MAX; i++, drawn = draw.get()) {
            String where = address.apply(drawn);
            if (!avoided.contains(where) || claimTrial(where)) {
                return drawn;
            }
        }
        double sum = 0;
        for (T each : candidates) {
            if (!avoided.contains(address.apply(each))) {
                sum += weight.applyAsDouble(each);
                drawn = random.getAsDouble() * sum <= weight.applyAsDouble(each) ? each : drawn;
            }
        }
        return drawn;
    }

    /**
     * The limit of one half applies here, because lists shrink, and a zone or a cluster leaves only a part of them. If
     * all of that part are set aside, as are instances that a hint keeps for slow calls, none is better than another.
     */
    private <T> Set<String> avoided(List<T> candidates, Function<T, String> address) {
        int half = candidates.size() / 2;
        if (aside.size() <= half) {
            return aside.keySet();
        }
        Map<String, Long> since = Map.copyOf(aside);
        if (candidates.stream().map(address).allMatch(since::containsKey)) {
            return Set.of();
        }
        return candidates.stream()
                .map(address)
                .filter(since::containsKey)
                .sorted(Comparator.comparing(each -> Objects.requireNonNull(since.get(each))))
                .limit(half)
                .collect(Collectors.toSet());
    }

    private boolean claimTrial(String address) {
        lock.lock();
        try {
            long now = clockNanos.getAsLong();
            Provider provider = use(address, now);
            return !provider.isAside() || provider.claimTrial(now, calls);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Call begin(String address) {
        lock.lock();
        try {
            long now = clockNanos.getAsLong();
            if (calls++ == 0) {
                firstCallAt = now;
            }
            expire(now);
            Provider provider = use(address, now);
            forgetUnused(now);
            WatchedCall call = new WatchedCall(provider, now);
            // A trial gets no extra patience, or a slow provider would return for the rest of its warm-up.
            open.add(call, now, provider.isWarmingUp(now) && !provider.isAside());
            return call;
        } finally {
            lock.unlock();
        }
    }

    private Provider use(String address, long now) {
        Provider provider = providers.get(address);
        if (provider == null) {
            provider = new Provider(address, now, now - firstCallAt > NEWCOMER ? now + WARM_UP : now);
            providers.put(address, provider);
        }
        provider.use(now);
        return provider;
    }

    private void forgetUnused(long now) {
        for (Iterator<Provider> all = providers.values().iterator(); all.hasNext(); ) {
            Provider oldest = all.next();
            if (providers.size() <= PROVIDERS_MAX && now - oldest.usedAt() < UNUSED_MAX) {
                return;
            }
            all.remove();
            if (oldest.isAside()) {
                takeBack(oldest, now, "it has not been chosen for long");
            }
            oldest.forget();
        }
    }

    private void expire(long now) {
        open.expire(now, call -> {
            Provider provider = call.provider;
            // What takes most calls defines what is usual. Its peer may be a fast canary, which must keep its weight.
            call.excused = !provider.isAside() && recent.mostlyWentTo(provider);
            call.late = true;
            note(provider, true);
            if (!call.excused && provider.lateAnew(now)) {
                weighBad(call, now, "no response after " + TimeUnit.NANOSECONDS.toMillis(now - call.beganAt) + " ms");
            }
        });
    }

    private void note(Provider provider, boolean bad) {
        recent.add(provider, bad);
        publish();
    }

    private void publish() {
        boolean well = !recent.anyBad() && aside.isEmpty();
        if (well != allWell) {
            allWell = well;
        }
    }

    private void weighGood(WatchedCall call, long now) {
        Provider provider = call.provider;
        if (!provider.counts(call.beganAt)) {
            return;
        }
        if (!provider.isAside()) {
            provider.weighGoodCall();
        } else if (provider.passTrial(now) || recent.badRateOfPeers(provider) >= PEERS_FLAWED) {
            takeBack(provider, now, "its trial calls have succeeded");
        }
    }

    private void weighBad(WatchedCall call, long now, String cause) {
        Provider provider = call.provider;
        if (!provider.counts(call.beganAt)) {
            return;
        }
        if (!provider.isAside()) {
            if (provider.weighBadCall(recent.badRateOfPeers(provider))) {
                provider.setAside(now, calls);
                aside.put(provider.address(), now);
                publish();
                listener.setAside(provider.address(), cause);
            }
        } else if ((provider.failedLast() ? ends : recent).lastingBadRateOfPeers(provider) >= PEERS_NO_BETTER) {
            takeBack(provider, now, "no other instance does better");
        } else {
            provider.failTrial(now, calls);
            listener.failedTrial(provider.address(), cause);
        }
    }

    private void takeBack(Provider provider, long now, String reason) {
        provider.takeBack(now);
        aside.remove(provider.address());
        publish();
        listener.takenBack(provider.address(), reason);
    }

    /** Nothing refers to it once it is late, so a call whose end is never reported leaves nothing behind. */
    private final class WatchedCall implements Call {

        private final Provider provider;
        private final long beganAt;
        private boolean late;

        /** Whether it was late without that counting as evidence, so that its failure still may. */
        private boolean excused;

        private boolean ended;

        WatchedCall(Provider provider, long beganAt) {
            this.provider = provider;
            this.beganAt = beganAt;
        }

        @Override
        public void succeeded() {
            end(true, null);
        }

        @Override
        public void failed(String cause) {
            end(false, cause);
        }

        @Override
        public void close() {
            end(false, null);
        }

        private void end(boolean succeeded, @Nullable String failure) {
            lock.lock();
            try {
                if (ended) {
                    return;
                }
                ended = true;
                long now = clockNanos.getAsLong();
                expire(now);
                open.remove(this);
                if (succeeded || failure != null) {
                    ends.add(provider, !succeeded);
                    provider.ended(!succeeded);
                    if (!late) {
                        note(provider, !succeeded);
                    }
                }
                if (succeeded) {
                    open.answeredAfter(now - beganAt);
                }
                if (succeeded && !late) {
                    weighGood(this, now);
                } else if (failure != null && (!late || excused)) {
                    weighBad(this, now, failure);
                }
            } finally {
                lock.unlock();
            }
        }
    }
}
