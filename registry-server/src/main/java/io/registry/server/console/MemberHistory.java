package io.registry.server.console;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.server.audit.AuditEntry;
import io.registry.server.audit.AuditLog;
import io.registry.server.auth.Glob;
import io.registry.server.auth.Grant;
import io.registry.server.auth.Resource;
import io.registry.server.core.command.ClientCatalog;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.service.Drains;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.diagnostics.RecentChanges;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.AuditFilter;
import io.registry.server.http.HttpCall;
import io.registry.server.http.SearchTerms;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads this member's part of the history from its audit log. Recent results are cached, so that a watched page reads
 * only the entries written since.
 *
 * <p><b>Threading</b>: any thread; blocks.
 */
final class MemberHistory {
    private static final int CACHED_MAX = 32;

    /** Bounds a part, in characters, and with it the cache and the message to another member. */
    private static final int TEXT_MAX = 200_000;

    private static final Pattern NAMESPACE_IN_DETAIL = Pattern.compile(
            "(?:outcome unknown: \\w+ )?(?:(?:namespaceId|customNamespaceId|namespace)=|(?=[^ =]+@@))([^ @]+)");

    private static final Pattern ENTRY_IN_DETAIL =
            Pattern.compile("(?:outcome unknown: \\w+ )?([^ =@]+)@@([^ @]+)@@(\\S+)");

    private static final Pattern AREA_IN_DETAIL = Pattern.compile("id=(network|zone):.* \\1=(.+)");

    private static final Pattern NAMESPACES_IN_DETAIL = Pattern.compile(" namespaces=(\\S+)");

    /** What a call's detail says besides its parameters. A parameter that looks like the end is quoted. */
    private static final Pattern BESIDES_PARAMETERS =
            Pattern.compile("^outcome unknown: \\w+ |(?<= )" + AuditFilter.CHANGE + "=\\w+$");

    /** The detail of an instance that an operator has removed. */
    static final String BY_OPERATOR = AuditFilter.CHANGE + "=remove";

    private static final Set<String> REMOVALS =
            Set.of("DELETE /v3/admin/ns/instance", "DELETE /v3/console/ns/instance");

    /** The calls of Dubbo's clients. The console and the command line use others, so their changes stay in sight. */
    private static final Set<String> CLIENT_WRITES =
            Set.of("ConfigPublishRequest", "ConfigRemoveRequest", "POST /v1/cs/configs");

    /** The audit log's fields; absent ones are null. */
    record Event(
            long number,
            long atMillis,
            String kind,
            @Nullable ServiceName service,
            @Nullable String ip,
            @Nullable Integer port,
            @Nullable String clusterName,
            @Nullable String clientId,
            @Nullable String protocol,
            @Nullable String address,
            @Nullable String user,
            @Nullable String cause,
            @Nullable String detail,
            @Nullable Long count,
            @Nullable String resource) {

        Event byOperator() {
            return new Event(
                    number,
                    atMillis,
                    kind,
                    service,
                    ip,
                    port,
                    clusterName,
                    clientId,
                    protocol,
                    address,
                    user,
                    cause,
                    BY_OPERATOR,
                    count,
                    resource);
        }
    }

    /**
     * Selects entries; null and port 0 select all.
     *
     * @param audit whether to include callers, the parameters of their calls, and calls that concern no instance
     * @param readable what the caller may read
     * @param fold whether to count Dubbo's writes of its generated entries instead of listing them
     * @param name of the service, in any namespace and group
     * @param synonyms for words of the search, patterns of {@code kind|cause|detail} that count as having the word
     */
    record Filter(
            @Nullable String namespace,
            @Nullable ServiceName service,
            @Nullable String ip,
            int port,
            @Nullable String kind,
            @Nullable String detail,
            SearchTerms search,
            long fromMillis,
            long toMillis,
            boolean audit,
            List<Grant> readable,
            int limit,
            boolean fold,
            @Nullable String name,
            @Nullable Map<String, List<String>> synonyms) {

        Predicate<Event> permitted() {
            Predicate<Resource> granted = Grant.anyOf(readable);
            return event -> audit || granted.test(subjectOf(event));
        }

        private Resource subjectOf(Event event) {
            Resource entry = entryOf(event.kind(), Objects.requireNonNullElse(event.detail(), ""));
            ServiceName concerned = event.service() == null ? service : event.service();
            return entry != null
                    ? entry
                    : concerned != null
                            ? Resource.of(concerned.key())
                            : Resource.namespace(Objects.requireNonNullElse(namespace, Resource.ALL));
        }
    }

    /**
     * Matching entries, newest first.
     *
     * @param next the cursor for older entries; 0 if there are none
     * @param reachedMillis no unread entry is newer than this
     * @param folded the number of folded entries before each event, and after the last
     */
    record Part(List<Event> events, long next, long reachedMillis, List<Integer> folded) {

        /** Returns the number of folded entries that a reader has passed at a cursor. */
        int foldedUpTo(long cursor) {
            long passed =
                    events.stream().filter(each -> each.number() >= cursor).count();
            return folded.stream().limit(passed + 1).mapToInt(each -> each).sum();
        }
    }

    private record Key(Filter filter, long before) {}

    private record Cached(long recorded, long newest, Part part) {}

    private final AuditLog log;
    private final ServiceManager services;
    private final Map<Key, Cached> cache = new ConcurrentHashMap<>();

    MemberHistory(AuditLog log, ServiceManager services) {
        this.services = services;
        this.log = log;
    }

    Part read(Filter filter, long before) {
        if (log.queued() > 0) {
            HttpCall.await(log.written(), "audit log");
        }
        Key key = new Key(filter, before);
        long recorded = log.recorded();
        Cached known = cache.get(key);
        if (known != null && known.recorded() == recorded) {
            return known.part();
        }
        Scan scan = new Scan(filter, known == null ? -1 : known.newest());
        long next = log.scan(before, scan);
        Part part = new Part(scan.found, next, scan.reachedMillis, scan.folded);
        if (known != null && scan.reachedKnown) {
            List<Integer> older = known.part().folded();
            scan.fold(older.get(0));
            scan.folded.addAll(older.subList(1, older.size()));
            scan.found.addAll(known.part().events());
            part = new Part(scan.found, known.part().next(), known.part().reachedMillis(), scan.folded);
        }
        part = truncate(part, filter.limit());
        if (known == null && cache.size() >= CACHED_MAX) {
            cache.keySet().stream().findAny().ifPresent(cache::remove);
        }
        cache.put(key, new Cached(recorded, scan.newest, part));
        return part;
    }

    private static Part truncate(Part part, int limit) {
        int length = 0;
        for (int i = 0; i < part.events().size(); i++) {
            Event event = part.events().get(i);
            length += event.toString().length();
            if (i == limit || length > TEXT_MAX) {
                return new Part(
                        List.copyOf(part.events().subList(0, i)),
                        event.number() + 1,
                        event.atMillis(),
                        List.copyOf(part.folded().subList(0, i + 1)));
            }
        }
        return part;
    }

    private final class Scan implements Predicate<AuditEntry> {
        final List<Event> found = new ArrayList<>();
        final List<Integer> folded = new ArrayList<>(List.of(0));
        final Filter filter;
        final Predicate<Event> permitted;
        final Predicate<String> isSought;
        final AddressSearch search;
        final Map<String, String> words = new HashMap<>();
        final Map<Drain, Boolean> coverScope = new HashMap<>();

        /** The operators' calls that remove an instance, and the found departures that may be due to one, by place. */
        final Map<List<Object>, AuditEntry> removals = new HashMap<>();

        final Map<List<Object>, AuditEntry> departures = new HashMap<>();

        long known;

        @Nullable
        List<Instance> there;

        long newest = -1;
        long reachedMillis;
        boolean reachedKnown;

        Scan(Filter filter, long known) {
            this.filter = filter;
            this.permitted = filter.permitted();
            this.known = known;
            isSought = filter.ip() == null ? any -> true : AddressSearch.hostsOf(filter.ip());
            search = new AddressSearch(filter.search());
        }

        @Override
        public boolean test(AuditEntry entry) {
            newest = Math.max(newest, entry.number());
            reachedMillis = entry.atMillis();
            reachedKnown = entry.number() <= known;
            if (!reachedKnown && entry.kind() == AuditEntry.Kind.OPERATED && REMOVALS.contains(entry.cause())) {
                attribute(entry);
            }
            if (!reachedKnown && selects(entry)) {
                add(entry);
            }
            // One more than the limit shows whether there is a next page.
            return !reachedKnown && found.size() <= filter.limit();
        }

        /** An operator's call and the departure that it causes are recorded in either order. */
        private void attribute(AuditEntry call) {
            removals.put(placeOf(call), call);
            AuditEntry later = departures.remove(placeOf(call));
            if (later != null) {
                found.replaceAll(each -> each.number() == later.number() ? eventOf(later) : each);
            }
            // The cached entries may have the departure without its call.
            known = -1;
        }

        private static boolean mayBeRemoved(AuditEntry entry) {
            return entry.kind() == AuditEntry.Kind.GONE
                    && RecentChanges.mayBeDueToCall(RecentChanges.removalCause(entry.removal()));
        }

        private static List<Object> placeOf(AuditEntry entry) {
            return List.of(entry.namespace(), entry.group(), entry.service(), entry.ip(), entry.port());
        }

        void fold(int count) {
            folded.set(found.size(), folded.get(found.size()) + count);
        }

        private boolean selects(AuditEntry entry) {
            return !entry.isOfRecordOnly()
                    && entry.atMillis() >= filter.fromMillis()
                    && entry.atMillis() < filter.toMillis()
                    && isInScope(entry)
                    && (isSought.test(entry.ip()) || drainsSought(entry))
                    && (filter.port() == 0 || entry.spansPorts() || filter.port() == entry.port())
                    && (filter.kind() == null
                            || filter.kind().equals(entry.kind().externalName()))
                    && (filter.audit() || isPublic(entry));
        }

        private boolean isInScope(AuditEntry entry) {
            String namespace = filter.namespace();
            boolean ofService = filter.service() != null || filter.name() != null;
            if (isDrain(entry) && (ofService || namespace != null)) {
                Matcher recorded = NAMESPACES_IN_DETAIL.matcher(entry.detail());
                // A drain names no service, so go by the present addresses.
                return (!ofService
                                && recorded.find()
                                && List.of(recorded.group(1).split(",")).contains(namespace))
                        || coverScope.computeIfAbsent(drainOf(entry), this::coversScope);
            }
            return (filter.name() == null || filter.name().equals(entry.service()))
                    && (filter.service() == null
                            ? namespace == null || isIn(namespace, entry)
                            : filter.service().equals(serviceOf(entry)));
        }

        private boolean coversScope(Drain drain) {
            Drains drains = new Drains(List.of(drain), services.zones());
            ServiceName service = filter.service();
            return service != null
                    ? services.viewOrAbsent(service.key()).instances().stream().anyMatch(drains::covers)
                    : drains.coveredIn(services)
                            .anyMatch(key -> (filter.namespace() == null
                                            || filter.namespace().equals(key.namespace()))
                                    && (filter.name() == null || filter.name().equals(key.name())));
        }

        /** Whether this is the drain of the sought network, or of a network or zone that the address is in now. */
        private boolean drainsSought(AuditEntry entry) {
            String ip = filter.ip();
            if (ip == null || !isDrain(entry) || !entry.ip().isEmpty()) {
                return false;
            }
            Drain drain = drainOf(entry);
            if (ip.contains("/")) {
                // Of two networks that overlap, one has the first address of the other.
                return !drain.network().isEmpty()
                        && (isSought.test(drain.network().split("/", 2)[0])
                                || AddressSearch.hostsOf(drain.network()).test(ip.split("/", 2)[0]));
            }
            if (there == null) {
                Predicate<Instance> at = new Consumers.Address(ip, filter.port()).matcher();
                there = services.instancesAt(ip).stream().filter(at).toList();
            }
            return !new Drains(List.of(drain), services.zones())
                    .concerning(ip, there)
                    .isEmpty();
        }

        private static boolean isDrain(AuditEntry entry) {
            return entry.kind() == AuditEntry.Kind.DRAINED || entry.kind() == AuditEntry.Kind.DRAIN_ENDED;
        }

        private static Drain drainOf(AuditEntry entry) {
            Matcher area = AREA_IN_DETAIL.matcher(entry.detail());
            if (!area.matches()) {
                int port = entry.spansPorts() ? Drain.Address.ALL_PORTS : entry.port();
                return new Drain("past", List.of(new Drain.Address(entry.ip(), port)), InstanceOverride.NEVER);
            }
            boolean zone = area.group(1).equals("zone");
            return new Drain(
                    "past", List.of(), InstanceOverride.NEVER, zone ? "" : area.group(2), zone ? area.group(2) : "");
        }

        /** Returns the words of the search that stand for something in an entry. */
        private String wordsFor(AuditEntry.Kind kind, String cause, String detail) {
            Map<String, List<String>> synonyms = filter.synonyms();
            return synonyms == null
                    ? ""
                    : words.computeIfAbsent(
                            kind.externalName() + "|" + cause + "|" + detail,
                            text -> synonyms.entrySet().stream()
                                    .filter(word ->
                                            word.getValue().stream().anyMatch(pattern -> Glob.fits(pattern, text)))
                                    .map(Map.Entry::getKey)
                                    .collect(Collectors.joining(" ")));
        }

        /** A call that names no service has its namespace in its detail, as a parameter or in the key of an entry. */
        private static boolean isIn(String namespace, AuditEntry entry) {
            if (entry.kind() != AuditEntry.Kind.OPERATED || !entry.service().isEmpty()) {
                return namespace.equals(entry.namespace()) || entry.resource().startsWith(namespace + ":");
            }
            Matcher named = NAMESPACE_IN_DETAIL.matcher(entry.detail());
            return named.lookingAt() && namespace.equals(named.group(1));
        }

        private static boolean isPublic(AuditEntry entry) {
            return switch (entry.kind()) {
                case REFUSED, UNKNOWN -> false;
                case OPERATED -> !entry.service().isEmpty() || !entry.ip().isEmpty() || changesEntry(entry);
                default -> true;
            };
        }

        private static boolean changesEntry(AuditEntry entry) {
            return entryOf(entry.kind().externalName(), entry.detail()) != null;
        }

        private static String publicDetail(AuditEntry entry) {
            return entry.kind() == AuditEntry.Kind.OPERATED
                    ? BESIDES_PARAMETERS
                            .matcher(entry.detail())
                            .results()
                            .map(MatchResult::group)
                            .collect(Collectors.joining())
                    : NAMESPACES_IN_DETAIL.matcher(entry.detail()).replaceFirst("");
        }

        /** Searches only what the caller may see, so that a search cannot reveal the rest. */
        private void add(AuditEntry entry) {
            Event event = eventOf(entry);
            String cause = Objects.requireNonNullElse(event.cause(), "");
            String detail = Objects.requireNonNullElse(event.detail(), "");
            if ((filter.detail() == null || filter.detail().equals(detail))
                    && search.match(
                            entry.ip(),
                            entry.port(),
                            filter.search().nameOf(entry.group(), entry.service()),
                            entry.group().equals(ServiceKey.DEFAULT_GROUP) ? "" : entry.group(),
                            wordsFor(entry.kind(), cause, detail),
                            entry.ip() + ":" + entry.port(),
                            entry.client(),
                            cause,
                            Objects.requireNonNullElse(event.address(), ""),
                            Objects.requireNonNullElse(event.user(), ""),
                            detail,
                            entry.resource())
                    && permitted.test(event)) {
                if (filter.fold() && isGenerated(event)) {
                    fold(1);
                } else {
                    found.add(event);
                    folded.add(0);
                }
                if (mayBeRemoved(entry)) {
                    departures.put(placeOf(entry), entry);
                    // Its call may be among the cached entries.
                    known = -1;
                }
            }
        }

        private Event eventOf(AuditEntry entry) {
            boolean gone = entry.kind() == AuditEntry.Kind.GONE;
            // Whoever may read an entry sees its writers in its versions too.
            boolean named = filter.audit() || changesEntry(entry);
            AuditEntry call = mayBeRemoved(entry) ? removals.get(placeOf(entry)) : null;
            AuditEntry caller = entry;
            String detail = gone ? "" : named ? entry.detail() : publicDetail(entry);
            if (call != null && Math.abs(call.atMillis() - entry.atMillis()) <= RecentChanges.CALL_MILLIS) {
                caller = call;
                detail = BY_OPERATOR;
            }
            return new Event(
                    entry.number(),
                    entry.atMillis(),
                    entry.kind().externalName(),
                    serviceOf(entry),
                    present(entry.ip()),
                    entry.port() == 0 ? null : entry.port(),
                    present(entry.cluster()),
                    present(clientOf(entry)),
                    present(entry.protocol()),
                    named ? present(caller.address()) : null,
                    named ? present(caller.user()) : null,
                    present(gone ? RecentChanges.removalCause(entry.removal()) : entry.cause()),
                    present(detail),
                    entry.count() == 0 ? null : entry.count(),
                    present(entry.resource()));
        }
    }

    /** Returns whether Dubbo has written one of its generated entries. */
    static boolean isGenerated(Event event) {
        Resource entry = entryOf(event.kind(), Objects.requireNonNullElse(event.detail(), ""));
        return entry != null
                && CLIENT_WRITES.contains(Objects.requireNonNullElse(event.cause(), ""))
                && Dubbo.isGenerated(entry.group(), entry.service());
    }

    /** Returns the configuration entry that a call has changed, if any. */
    private static @Nullable Resource entryOf(String kind, String detail) {
        if (!kind.equals(AuditEntry.Kind.OPERATED.externalName())) {
            return null;
        }
        Matcher key = ENTRY_IN_DETAIL.matcher(detail);
        return key.lookingAt() ? new Resource(key.group(1), key.group(2), key.group(3), true) : null;
    }

    static @Nullable ServiceName serviceOf(AuditEntry entry) {
        return entry.service().isEmpty() ? null : new ServiceName(entry.namespace(), entry.group(), entry.service());
    }

    static String clientOf(AuditEntry entry) {
        return entry.client().isEmpty() ? "" : ClientCatalog.publicId(new ClientId(entry.client()));
    }

    private static @Nullable String present(String text) {
        return text.isEmpty() ? null : text;
    }
}
