package io.registry.server.mirror.sync;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.Network;
import io.registry.client.runtime.Outcome;
import io.registry.server.remote.Dialect;
import io.registry.server.remote.Reasons;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.ServiceLists;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads which services the other side has, since no push tells of a new one. Nacos 2 and this project name them in one
 * call. Nacos 3 has dropped that call, and lists each namespace for administrators.
 *
 * <p><b>Threading</b>: on the client loop.
 */
final class ServicePoller {

    /** Each namespace takes connections of its own. */
    static final int NAMESPACES_MAX = 200;

    /** Also the page size: Nacos changes the order of its services between pages. */
    static final int SERVICES_MAX = 100_000;

    /** No registry accepts a longer group and name. */
    private static final int NAME_MAX = Names.GROUP_MAX + Names.SERVICE_MAX;

    private static final String NAMES = "/v1/ns/service/names";
    private static final String NAMESPACES = "/v3/admin/core/namespace/list";
    private static final String SERVICES = "/v3/admin/ns/service/list";

    private static final String ADMINISTRATOR_NEEDED = " (Nacos 3 lists its namespaces only to an administrator: log in"
            + " as one, or name them in registry.mirror.namespaces)";

    /** What one round has found. */
    static final class Result {

        /** Only the namespaces whose list is complete. */
        final Map<String, Set<ServiceKey>> services = new TreeMap<>();

        /** Why some are missing, or null. */
        @Nullable
        RegistryException failure;

        private final Map<String, Decoded> decoded = new HashMap<>();
        private int count;

        private void add(String namespace, Set<ServiceKey> keys) {
            if (services.size() >= NAMESPACES_MAX || count + keys.size() >= SERVICES_MAX) {
                failure = new RegistryException(
                        ErrorCode.OVER_LIMIT,
                        "too many namespaces or services (expected: at most " + NAMESPACES_MAX + " and fewer than "
                                + SERVICES_MAX + "; choose some with registry.mirror.namespaces)");
            } else if (namespace.length() > NAME_MAX || keys.stream().anyMatch(Result::isOverlong)) {
                failure = new RegistryException(
                        ErrorCode.OVER_LIMIT, "a name is too long (expected: at most " + NAME_MAX + " characters)");
                if (namespace.length() <= NAME_MAX) {
                    add(namespace, keys.stream().filter(key -> !isOverlong(key)).collect(Collectors.toSet()));
                }
            } else {
                services.put(namespace, keys);
                count += keys.size();
            }
        }

        private static boolean isOverlong(ServiceKey key) {
            return key.group().length() + key.name().length() > NAME_MAX;
        }
    }

    @FunctionalInterface
    private interface Reader {
        void read(byte[] body) throws RemoteException;
    }

    @FunctionalInterface
    private interface Decoder {
        Map<String, Set<ServiceKey>> decode(byte[] body) throws RemoteException;
    }

    /** The services of a response, by namespace. */
    private record Decoded(int length, long checksum, Map<String, Set<ServiceKey>> services) {}

    private final Login login;
    private final List<String> configured;
    private final UsedNamespaces usedHere;

    /** Null while it is to be asked for. */
    private @Nullable Dialect dialect;

    /** The responses of the last round, by the namespace that was asked for. Most rounds get the same again. */
    private Map<String, Decoded> last = Map.of();

    ServicePoller(Login login, List<String> configured, UsedNamespaces usedHere) {
        this.login = login;
        this.usedHere = usedHere;
        this.configured = configured;
    }

    /**
     * Reads the lists, one call at a time; never fails.
     *
     * @param inUse the namespaces that are mirrored now
     */
    CompletableFuture<Result> read(Set<String> inUse) {
        CompletableFuture<Dialect> known =
                dialect == null ? ask(Dialect.STATES.iterator()) : CompletableFuture.completedFuture(dialect);
        return known.thenCompose(spoken -> round(inUse, !spoken.namesAllServices())
                .thenApply(result -> {
                    // The other side may have been upgraded or replaced.
                    dialect = result.failure == null ? spoken : null;
                    return result;
                }));
    }

    /** Never fails: if the other side is away, the round that follows says so. */
    private CompletableFuture<Dialect> ask(Iterator<String> states) {
        if (!states.hasNext()) {
            return CompletableFuture.completedFuture(Dialect.UNSTATED);
        }
        String state = states.next();
        return login.get("/" + state, Map.of())
                .handle((answer, failure) -> failure == null ? stated(state, answer) : Optional.of(Dialect.UNSTATED))
                .thenCompose(
                        stated -> stated.map(CompletableFuture::completedFuture).orElseGet(() -> ask(states)));
    }

    private static Optional<Dialect> stated(String state, Network.HttpAnswer answer) {
        return answer.succeeded() ? Dialect.statedIn(state, answer.body()) : Optional.empty();
    }

    private CompletableFuture<Result> round(Set<String> inUse, boolean v3) {
        Result result = new Result();
        Set<String> namespaces = new TreeSet<>(configured.isEmpty() ? inUse : configured);
        CompletableFuture<Boolean> done;
        if (!configured.isEmpty()) {
            done = each(namespaces, v3, result);
        } else if (v3) {
            done = get(NAMESPACES, Map.of(), result, body -> namespaces.addAll(ServiceLists.ofNamespaces(body)))
                    .thenCompose(more -> more
                            ? each(withUsedHere(namespaces), v3, result)
                            : CompletableFuture.completedFuture(false));
        } else {
            done = get(NAMES, Map.of(), result, body -> {
                Map<String, Set<ServiceKey>> all = new TreeMap<>(decode("", body, result, ServiceLists::ofNames));
                namespaces.forEach(namespace -> result.add(namespace, all.getOrDefault(namespace, Set.of())));
                all.keySet().removeAll(namespaces);
                all.forEach(result::add);
            });
        }
        return done.thenApply(more -> {
            last = result.decoded;
            return result;
        });
    }

    /** They come last, so that no client can push a listed namespace beyond the limit by subscribing in others. */
    private Set<String> withUsedHere(Set<String> listed) {
        Set<String> all = new LinkedHashSet<>(listed);
        all.addAll(usedHere.ids());
        return all;
    }

    private CompletableFuture<Boolean> each(Set<String> namespaces, boolean v3, Result result) {
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        // One beyond the limit, which reports it.
        for (String namespace : namespaces.stream().limit(NAMESPACES_MAX + 1).toList()) {
            done = done.thenCompose(
                    more -> more ? one(namespace, v3, result) : CompletableFuture.completedFuture(false));
        }
        return done;
    }

    private CompletableFuture<Boolean> one(String namespace, boolean v3, Result result) {
        Map<String, String> query = v3
                ? Map.of("namespaceId", namespace, "pageNo", "1", "pageSize", Integer.toString(SERVICES_MAX))
                : Map.of("namespaceId", namespace);
        Decoder decoder = v3 ? body -> Map.of(namespace, ServiceLists.ofPage(namespace, body)) : ServiceLists::ofNames;
        return get(
                v3 ? SERVICES : NAMES,
                query,
                result,
                body -> result.add(
                        namespace, decode(namespace, body, result, decoder).getOrDefault(namespace, Set.of())));
    }

    private Map<String, Set<ServiceKey>> decode(String asked, byte[] body, Result result, Decoder decoder)
            throws RemoteException {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        Decoded decoded = last.get(asked);
        if (decoded == null || decoded.length() != body.length || decoded.checksum() != checksum.getValue()) {
            decoded = new Decoded(body.length, checksum.getValue(), decoder.decode(body));
        }
        // What exceeds the limits is not kept.
        if (result.failure == null) {
            result.decoded.put(asked, decoded);
        }
        return decoded.services();
    }

    /** Makes one call; returns whether a server answered, so that the round should go on. */
    private CompletableFuture<Boolean> get(String path, Map<String, String> query, Result result, Reader reader) {
        return login.get(path, query).handle((answer, failure) -> {
            if (failure != null) {
                Throwable cause = Objects.requireNonNull(Outcome.unwrap(failure));
                result.failure = new RegistryException(ErrorCode.UNREACHABLE, login.shown(cause.getMessage()));
                return false;
            }
            if (!answer.succeeded()) {
                result.failure = refusal(path, answer);
                return true;
            }
            try {
                reader.read(answer.body());
            } catch (RemoteException e) {
                result.failure = new RegistryException(ErrorCode.INTERNAL, "GET " + path + ": " + e.getMessage());
            }
            return true;
        });
    }

    private RegistryException refusal(String path, Network.HttpAnswer answer) {
        boolean denied = answer.status() == HttpURLConnection.HTTP_FORBIDDEN
                || answer.status() == HttpURLConnection.HTTP_UNAUTHORIZED;
        String refusal = "GET " + path + ": status " + answer.status() + " " + Reasons.ofRefusal(answer.body());
        return new RegistryException(
                denied ? ErrorCode.FORBIDDEN : ErrorCode.INTERNAL,
                login.shown(refusal) + (denied && path.equals(NAMESPACES) ? ADMINISTRATOR_NEEDED : ""));
    }
}
