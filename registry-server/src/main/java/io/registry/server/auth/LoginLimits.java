package io.registry.server.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.Fault;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Rate-limits failed logins by network and by user name. A user has a separate, generous limit for each network they have
 * logged in from, so that the failures of others do not lock them out.
 *
 * <p>From a network that a user has not logged in from, the limits are 10 wrong passwords for that user and network,
 * and then one every 6 s; 50 for the network and 100 for the user, and then one a second. Beyond them, the right
 * password is refused too. From a known network, a password that this member has verified before passes the first
 * limit, up to 1,000 wrong ones, and then one a second. An IPv6 address counts as its /64. A restart forgets the known
 * networks.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class LoginLimits {

    /** Where a login comes from, and the user that it names. */
    record Caller(String network, String name) {
        String both() {
            return network + " " + name;
        }
    }

    /** What a check has taken from the limits. */
    @FunctionalInterface
    interface Charge {
        Charge NONE = () -> {};

        void refund();
    }

    private record Bucket(LoginRateLimiter limiter, String key) {
        void giveBack() {
            limiter.giveBack(key);
        }
    }

    /** The tightest limit. An attacker on one network reaches it before exhausting the user's limit. */
    private final LoginRateLimiter byBoth;

    private final LoginRateLimiter byAddress;
    private final LoginRateLimiter byName;

    /** Replaces the other limits for a user on a network they have logged in from. */
    private final LoginRateLimiter byKnown;

    /** Limits the comparisons on such a network. Beyond it, only a verified password is accepted. */
    private final LoginRateLimiter comparisons;

    /** The pairs of network and user with a successful login. */
    private final Cache<String, Boolean> known =
            CacheBuilder.newBuilder().maximumSize(16_384).build();

    LoginLimits(LongSupplier nanos) {
        this.byBoth = new LoginRateLimiter(10_000, 10, Duration.ofSeconds(6), nanos);
        this.byAddress = new LoginRateLimiter(10_000, 50, Duration.ofSeconds(1), nanos);
        this.byName = new LoginRateLimiter(10_000, 100, Duration.ofSeconds(1), nanos);
        this.byKnown = new LoginRateLimiter(10_000, 1_000, Duration.ofSeconds(1), nanos);
        this.comparisons = new LoginRateLimiter(10_000, 10, Duration.ofSeconds(6), nanos);
    }

    Charge takeAttempt(Caller caller) {
        return take(buckets(caller));
    }

    Charge takeComparison(Caller caller) {
        return isKnown(caller) ? take(List.of(new Bucket(comparisons, caller.both()))) : Charge.NONE;
    }

    /** Throws if no attempt is left; takes none. */
    void check(Caller caller) {
        for (Bucket bucket : buckets(caller)) {
            long wait = bucket.limiter().waitNanos(bucket.key());
            if (wait > 0) {
                throw overLimit(wait);
            }
        }
    }

    void succeeded(Caller caller) {
        known.put(caller.both(), true);
    }

    boolean isKnown(Caller caller) {
        return known.getIfPresent(caller.both()) != null;
    }

    private List<Bucket> buckets(Caller caller) {
        // The address comes first, so a blocked network cannot use up a user's attempts.
        return isKnown(caller)
                ? List.of(new Bucket(byKnown, caller.both()))
                : List.of(
                        new Bucket(byAddress, caller.network()),
                        new Bucket(byBoth, caller.both()),
                        new Bucket(byName, caller.name()));
    }

    /** Takes an attempt from each bucket, or throws and takes none. */
    private static Charge take(List<Bucket> buckets) {
        for (int i = 0; i < buckets.size(); i++) {
            long wait = buckets.get(i).limiter().take(buckets.get(i).key());
            if (wait > 0) {
                buckets.subList(0, i).forEach(Bucket::giveBack);
                throw overLimit(wait);
            }
        }
        return () -> buckets.forEach(Bucket::giveBack);
    }

    private static RegistryException overLimit(long waitNanos) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(waitNanos) + 1;
        return Fault.TOO_MANY_LOGINS.error("too many failed logins, try again in " + seconds + " s", seconds);
    }
}
