package io.registry.server.api.config.listeners;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.port.Cancellable;
import io.registry.distro.port.DistroTimer;
import io.registry.server.api.config.entries.HttpClaims;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.push.ConfigListenerView;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.HttpCall;
import io.registry.server.http.LongPollHandler;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import io.registry.server.net.ip.Spellings;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Long polls for configuration changes. A poll ends when one of its entries changes or its timeout expires. Clients
 * poll again immediately, so errors are sent after a delay while there is memory to hold them.
 *
 * <p><b>Threading</b>: thread-safe. Change events arrive on the loop.
 */
public final class ConfigPolls implements LongPollHandler, ConfigListeners.Polls, Consumer<RegistryEvent> {

    private static final Param<String> LISTENED = Param.text(
                    "Listening-Configs",
                    "Up to 10,000 entries, each ended by U+0001: data id, group, MD5 and optionally namespace, separated by U+0002.")
            .untrimmed()
            .large();
    private static final Param<String> TIMEOUT = Param.text(
                    "Long-Pulling-Timeout",
                    "The client's timeout in milliseconds. The poll ends 500 ms earlier, but waits between 10 s and 60 s.")
            .inHeader();
    private static final Param<String> NO_WAIT = Param.text(
                    "Long-Pulling-Timeout-No-Hangup", "With any value, the poll does not wait.")
            .inHeader();
    private static final Param<String> APPLICATION = Param.text(
                    "Client-AppName", "The client's application, by which the server knows it as a listener.")
            .inHeader();

    private static final char FIELD = '\u0002';
    private static final char LINE = '\u0001';
    private static final int ENTRIES_MAX = 10_000;
    private static final Duration REFUSED_AFTER = Duration.ofSeconds(2);

    /** Subtracted from the client's timeout to allow for network latency. */
    private static final long LATENCY_MILLIS = 500;

    private static final long HELD_MILLIS_MIN = 10_000;
    private static final long HELD_MILLIS_MAX = 60_000;

    /** The memory for one entry of a poll, excluding its names. */
    private static final long ENTRY_BYTES = 600;

    /** One in so many open requests is reserved for delayed errors. */
    private static final int REFUSALS_PART = 8;

    /** Limits the polls completed in one loop turn, so that registrations can run in between. */
    private static final int POLLS_PER_TURN = 64;

    /** The client's version of an entry. {@code tenant} is echoed as the client spelled it. */
    private record WatchedEntry(ConfigKey key, String tenant, String md5) {

        long bytes() {
            return ENTRY_BYTES + 2L * (key.dataId().length() + key.group().length() + tenant.length() + md5.length());
        }

        String line() {
            return key.dataId() + FIELD + key.group() + (tenant.isEmpty() ? "" : FIELD + tenant) + LINE;
        }
    }

    private final class Poll {
        final CompletableFuture<Response> response = new CompletableFuture<>();
        final Map<ConfigKey, WatchedEntry> entries = new ConcurrentHashMap<>();
        volatile Cancellable end = () -> {};
        long bytes;
        int permits;
        final String address;
        final String application;
        final String version;
        final GrayClient claims;

        /** The client may be ahead of this member, so the changes by which that catches up must not make it read. */
        volatile boolean undecided;

        Poll(HttpCall call) {
            address = call.address().apparent();
            application = application(call);
            // The User-Agent of nacos-client 1.x is that of the JVM here.
            version = UntrustedText.sanitize(
                    call.header("Client-Version").isEmpty() ? call.agent() : call.header("Client-Version"));
            claims = HttpClaims.of(call, "");
        }

        ConfigOperator.Copy compare(WatchedEntry entry) {
            ConfigOperator.Copy copy = configuration.compare(entry.key(), claims, entry.md5());
            if (copy == ConfigOperator.Copy.UNDECIDED) {
                undecided = true;
            }
            return copy;
        }

        ConfigListenerView view(ConfigKey key) {
            return new ConfigListenerView(
                    address, application, Origin.Protocol.HTTP, configuration.storedMd5(key, claims, md5(key)), claims);
        }

        String md5(ConfigKey key) {
            return Objects.requireNonNull(entries.get(key)).md5();
        }
    }

    private final ConfigOperator configuration;
    private final AccessPolicy policy;
    private final DistroTimer timer;
    private final Consumer<List<PolledCopies.Copy>> copies;
    private final Map<ConfigKey, Set<Poll>> byKey = new ConcurrentHashMap<>();
    private final Set<Poll> all = ConcurrentHashMap.newKeySet();
    private final AtomicLong held = new AtomicLong();
    private final long heldMax;
    private final int pollsMax;
    private final Semaphore pollPermits;
    private final Semaphore refusalPermits;
    private volatile boolean stopping;

    /**
     * Creates the handler.
     *
     * @param heldMax the memory limit for the entries of all waiting polls, in bytes
     * @param requestsMax the limit for their open requests
     */
    public ConfigPolls(
            ConfigOperator configuration,
            AccessPolicy policy,
            DistroTimer timer,
            Consumer<List<PolledCopies.Copy>> copies,
            long heldMax,
            int requestsMax) {
        this.copies = copies;
        this.pollsMax = requestsMax - requestsMax / REFUSALS_PART;
        this.pollPermits = new Semaphore(pollsMax);
        this.refusalPermits = new Semaphore(requestsMax - pollsMax);
        this.policy = policy;
        this.heldMax = heldMax;
        this.configuration = configuration;
        this.timer = timer;
    }

    public Operation operation() {
        return Operation.longPoll(
                        "Waits until one of some entries changes, and returns their names as URL-encoded text, not JSON.",
                        this)
                .params(LISTENED.required(), TIMEOUT, NO_WAIT, APPLICATION)
                .params(HttpClaims.headers())
                .returnsFile("application/json");
    }

    private static List<WatchedEntry> watched(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            throw malformed("missing", "entries");
        }
        // The end of the last line is followed by an empty one.
        String[] lines = decoded(text).split(String.valueOf(LINE), ENTRIES_MAX + 1);
        if (lines.length > ENTRIES_MAX && !lines[ENTRIES_MAX].isEmpty()) {
            throw malformed("too many lines", "at most " + ENTRIES_MAX);
        }
        List<WatchedEntry> watched = new ArrayList<>();
        for (String line : lines) {
            if (line.isEmpty()) {
                continue;
            }
            long count = 1 + line.chars().filter(c -> c == FIELD).count();
            if (count < 3 || count > 4) {
                throw malformed(
                        count + " fields in line " + (watched.size() + 1),
                        "3 or 4, in at most " + ENTRIES_MAX + " lines");
            }
            String[] fields = line.split(String.valueOf(FIELD), -1);
            String tenant = fields.length == 4 ? fields[3] : "";
            watched.add(new WatchedEntry(new ConfigKey(tenant, fields[1], fields[0]), tenant, fields[2]));
        }
        return watched;
    }

    private static RegistryException malformed(String what, String expected) {
        return Fault.BAD_PARAMETER.error(
                "invalid probeModify: " + LISTENED.name() + ": " + what + " (expected: " + expected + ")",
                LISTENED.name());
    }

    /** Some clients encode it twice. */
    private static String decoded(String text) {
        try {
            return text.indexOf(FIELD) < 0 ? URLDecoder.decode(text, StandardCharsets.UTF_8) : text;
        } catch (IllegalArgumentException e) {
            return text;
        }
    }

    @Override
    public CompletionStage<Response> begin(HttpCall call) {
        Poll poll = new Poll(call);
        List<WatchedEntry> watched = admitted(call);
        watched.forEach(each -> poll.entries.put(each.key(), each));
        // A stale client needs no room, so it learns of changes even at the limits.
        boolean waits = call.header(NO_WAIT) == null
                && !stopping
                && watched.stream().noneMatch(each -> poll.compare(each) == ConfigOperator.Copy.STALE);
        if (waits) {
            hold(poll, watched);
            // Register before comparing the hashes, so that no change is missed.
            all.add(poll);
            poll.entries
                    .keySet()
                    .forEach(key -> byKey.compute(key, (same, polls) -> {
                        Set<Poll> ofKey = polls == null ? ConcurrentHashMap.newKeySet() : polls;
                        ofKey.add(poll);
                        return ofKey;
                    }));
        }
        StringBuilder changed = new StringBuilder();
        List<PolledCopies.Copy> lost = new ArrayList<>();
        for (WatchedEntry each : watched) {
            ConfigOperator.Copy copy = poll.compare(each);
            if (copy == ConfigOperator.Copy.STALE) {
                changed.append(each.line());
            } else if (copy == ConfigOperator.Copy.LOST) {
                lost.add(new PolledCopies.Copy(each.key(), poll.address, poll.application));
            }
        }
        copies.accept(lost);
        // Nothing else tells an undecided client that this member has caught up, so let it ask again soon.
        Duration timeout = poll.undecided ? REFUSED_AFTER : held(Objects.requireNonNullElse(call.header(TIMEOUT), ""));
        if (!waits || !changed.isEmpty() || stopping) {
            end(poll, changed.toString());
        } else {
            poll.end = timer.after(timeout, () -> end(poll, ""));
            if (poll.response.isDone()) {
                // A change completed the poll while it was being registered.
                poll.end.cancel();
                forget(poll);
            }
        }
        return poll.response;
    }

    /** Skips entries that are invalid or denied, and fails only if none remains. */
    private List<WatchedEntry> admitted(HttpCall call) {
        Function<Resource, AccessPolicy.Decision> access =
                policy.decideEach(AccessGuard.attempt(Rule.DISCOVER, call), Rule.DISCOVER);
        List<WatchedEntry> admitted = new ArrayList<>();
        RegistryException invalid = null;
        String denial = null;
        for (WatchedEntry each : watched(call.params().get(LISTENED))) {
            try {
                ConfigKey key = ConfigNames.key(
                        each.tenant(), each.key().group(), each.key().dataId());
                AccessPolicy.Decision decision = access.apply(Resource.of(key));
                if (decision.allowed()) {
                    admitted.add(each);
                } else {
                    denial = decision.refusal();
                }
            } catch (RegistryException e) {
                invalid = e;
            }
        }
        if (admitted.isEmpty() && denial != null) {
            throw new RegistryException(ErrorCode.FORBIDDEN, denial);
        }
        if (admitted.isEmpty() && invalid != null) {
            throw invalid;
        }
        return admitted;
    }

    private void hold(Poll poll, List<WatchedEntry> watched) {
        if (!pollPermits.tryAcquire()) {
            throw Fault.BUSY.error("polls for configuration: " + pollsMax
                    + " are open (expected: fewer, or a larger heap and registry.limits.http-connections)");
        }
        poll.permits = 1;
        poll.bytes = watched.stream().mapToLong(WatchedEntry::bytes).sum();
        long now = held.addAndGet(poll.bytes);
        if (now > heldMax) {
            held.addAndGet(-poll.bytes);
            pollPermits.release(poll.permits);
            throw Fault.BUSY.error(
                    "polls for configuration: " + now + " bytes (expected: at most " + heldMax + "; try again later)");
        }
    }

    private static Duration held(String asked) {
        long millis = HELD_MILLIS_MIN;
        try {
            millis = Long.parseLong(asked) - LATENCY_MILLIS;
        } catch (NumberFormatException e) {
            // A missing or malformed timeout means the minimum.
        }
        return Duration.ofMillis(Math.max(HELD_MILLIS_MIN, Math.min(HELD_MILLIS_MAX, millis)));
    }

    @Override
    public CompletionStage<Response> refused(Response refusal) {
        CompletableFuture<Response> later = new CompletableFuture<>();
        if (stopping || !refusalPermits.tryAcquire()) {
            later.complete(refusal);
        } else {
            var unused = timer.after(REFUSED_AFTER, () -> {
                refusalPermits.release();
                later.complete(refusal);
            });
        }
        return later;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.ConfigChanged changed) {
            ConfigChange change = changed.change();
            notifyPolls(
                    change.key(),
                    byKey.getOrDefault(change.key(), Set.of()).stream()
                            .filter(poll -> !poll.undecided && change.reaches(poll.claims, poll.md5(change.key())))
                            .toArray(Poll[]::new),
                    0);
        }
    }

    /** Ends the polls that have a content with one of these MD5s. Call it on the loop. */
    public void notifyHolders(ConfigKey key, Set<String> md5s) {
        notifyPolls(
                key,
                byKey.getOrDefault(key, Set.of()).stream()
                        .filter(poll -> md5s.contains(poll.md5(key)))
                        .toArray(Poll[]::new),
                0);
    }

    @Override
    public ConfigListeners.Listing list(ConfigKey key, int max) {
        List<Poll> polls = List.copyOf(byKey.getOrDefault(key, Set.of()));
        return new ConfigListeners.Listing(
                polls.size(),
                polls.stream().limit(max).map(poll -> poll.view(key)).toList());
    }

    @Override
    public Stream<ConfigListeners.Poller> clients(Predicate<ConfigKey> wanted) {
        return all.stream()
                .filter(poll -> poll.entries.keySet().stream().anyMatch(wanted))
                .map(poll -> new ConfigListeners.Poller(poll.address, poll.application, poll.version));
    }

    private static String application(HttpCall call) {
        return UntrustedText.sanitize(Objects.requireNonNullElse(call.header(APPLICATION), ""));
    }

    /** Returns what the open polls from an address listen to. */
    Stream<Map.Entry<ConfigKey, ConfigListenerView>> at(String address) {
        Predicate<String> named = Spellings.of(address);
        return all.stream()
                .filter(poll -> named.test(poll.address) || named.test(poll.claims.address()))
                .flatMap(poll -> poll.entries.keySet().stream().map(key -> Map.entry(key, poll.view(key))));
    }

    private void notifyPolls(ConfigKey key, Poll[] polls, int from) {
        int to = Math.min(polls.length, from + POLLS_PER_TURN);
        if (to < polls.length) {
            var unused = timer.after(Duration.ZERO, () -> notifyPolls(key, polls, to));
        }
        for (int i = from; i < to; i++) {
            WatchedEntry watched = polls[i].entries.get(key);
            end(polls[i], watched == null ? "" : watched.line());
        }
    }

    private void end(Poll poll, String changed) {
        if (poll.response.complete(answer(changed))) {
            poll.end.cancel();
            held.addAndGet(-poll.bytes);
            pollPermits.release(poll.permits);
            forget(poll);
        }
    }

    private void forget(Poll poll) {
        all.remove(poll);
        poll.entries.keySet().forEach(key -> byKey.computeIfPresent(key, (same, polls) -> left(polls, poll)));
    }

    private static @Nullable Set<Poll> left(Set<Poll> polls, Poll gone) {
        polls.remove(gone);
        return polls.isEmpty() ? null : polls;
    }

    private static Response answer(String changed) {
        String text = changed.isEmpty() ? "" : URLEncoder.encode(changed, StandardCharsets.UTF_8) + "\n";
        return Response.jsonUtf8(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Completes all polls, so that shutdown does not wait for them. */
    public void release() {
        stopping = true;
        Set.copyOf(all).forEach(poll -> end(poll, ""));
    }
}
