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
import io.registry.server.http.HttpCall;
import io.registry.server.http.SearchTerms;
import io.registry.server.net.ip.Spellings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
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
            @Nullable String resource) {}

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
        final long known;
        final Map<String, String> words = new HashMap<>();

        @Nullable
        List<Instance> there;

        long newest = -1;
        long reachedMillis;
        boolean reachedKnown;

        Scan(Filter filter, long known) {
            this.filter = filter;
            this.permitted = filter.permitted();
            this.known = known;
            isSought = filter.ip() == null ? any -> true : Spellings.of(filter.ip());
            search = new AddressSearch(filter.search());
        }

        @Override
        public boolean test(AuditEntry entry) {
            newest = Math.max(newest, entry.number());
            reachedMillis = entry.atMillis();
            reachedKnown = entry.number() <= known;
            if (!reachedKnown && selects(entry)) {
                add(entry);
            }
            // One more than the limit shows whether there is a next page.
            return !reachedKnown && found.size() <= filter.limit();
        }

        void fold(int count) {
            folded.set(found.size(), folded.get(found.size()) + count);
        }

        private boolean selects(AuditEntry entry) {
            return !entry.isOfRecordOnly()
                    && entry.atMillis() >= filter.fromMillis()
                    && entry.atMillis() < filter.toMillis()
                    && isInScope(entry)
                    && (filter.name() == null || filter.name().equals(entry.service()))
                    && (isSought.test(entry.ip()) || drainsSought(entry))
                    && (filter.port() == 0 || entry.spansPorts() || filter.port() == entry.port())
                    && (filter.kind() == null
                            || filter.kind().equals(entry.kind().externalName()))
                    && (filter.audit() || isPublic(entry));
        }

        private boolean isInScope(AuditEntry entry) {
            ServiceName service = filter.service();
            if (service == null) {
                return filter.namespace() == null || isIn(filter.namespace(), entry);
            }
            if (entry.kind() == AuditEntry.Kind.DRAINED || entry.kind() == AuditEntry.Kind.DRAIN_ENDED) {
                // A drain names no service, so go by the service's present addresses.
                Drains area = areaOf(entry);
                return services.viewOrAbsent(service.key()).instances().stream()
                        .anyMatch(
                                area == null
                                        ? new Consumers.Address(entry.ip(), entry.port()).matcher()
                                        : area::covers);
            }
            return service.equals(serviceOf(entry));
        }

        /** Whether this is the drain of a network or zone that the address is in now. */
        private boolean drainsSought(AuditEntry entry) {
            Drains area = areaOf(entry);
            String ip = filter.ip();
            if (area == null || ip == null) {
                return false;
            }
            if (there == null) {
                Predicate<Instance> at = new Consumers.Address(ip, filter.port()).matcher();
                there = services.instancesAt(ip).stream().filter(at).toList();
            }
            return !area.concerning(ip, there).isEmpty();
        }

        private @Nullable Drains areaOf(AuditEntry entry) {
            Matcher area = entry.spansPorts() ? AREA_IN_DETAIL.matcher(entry.detail()) : null;
            if (area == null || !area.matches()) {
                return null;
            }
            boolean zone = area.group(1).equals("zone");
            Drain drain = new Drain(
                    "past", List.of(), InstanceOverride.NEVER, zone ? "" : area.group(2), zone ? area.group(2) : "");
            return new Drains(List.of(drain), services.zones());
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

        /** Searches only what the caller may see, so that a search cannot reveal the rest. */
        private void add(AuditEntry entry) {
            boolean gone = entry.kind() == AuditEntry.Kind.GONE;
            String cause = gone ? RecentChanges.removalCause(entry.removal()) : entry.cause();
            // Whoever may read an entry sees its writers in its versions too.
            boolean named = filter.audit() || changesEntry(entry);
            String address = named ? entry.address() : "";
            String user = named ? entry.user() : "";
            String detail = gone || (!named && entry.kind() == AuditEntry.Kind.OPERATED) ? "" : entry.detail();
            if ((filter.detail() == null || filter.detail().equals(detail))
                    && search.match(
                            entry.ip(),
                            entry.port(),
                            entry.service(),
                            entry.group().equals(ServiceKey.DEFAULT_GROUP) ? "" : entry.group(),
                            wordsFor(entry.kind(), cause, detail),
                            entry.ip() + ":" + entry.port(),
                            entry.client(),
                            cause,
                            address,
                            user,
                            detail,
                            entry.resource())) {
                Event event = new Event(
                        entry.number(),
                        entry.atMillis(),
                        entry.kind().externalName(),
                        serviceOf(entry),
                        present(entry.ip()),
                        entry.port() == 0 ? null : entry.port(),
                        present(entry.cluster()),
                        present(clientOf(entry)),
                        present(entry.protocol()),
                        present(address),
                        present(user),
                        present(cause),
                        present(detail),
                        entry.count() == 0 ? null : entry.count(),
                        present(entry.resource()));
                if (!permitted.test(event)) {
                    return;
                }
                if (filter.fold() && isGenerated(event)) {
                    fold(1);
                } else {
                    found.add(event);
                    folded.add(0);
                }
            }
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
