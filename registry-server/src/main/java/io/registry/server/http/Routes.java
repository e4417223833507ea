package io.registry.server.http;

import io.registry.server.auth.Rule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The route table. Every route declares its {@link Access}, and tests can list all routes to check rules on each.
 *
 * <p><b>Threading</b>: filled by one thread at startup, read-only afterwards.
 */
public final class Routes {

    private static final Mount UNMOUNTED = new Mount("", Dialect.JSON, Gate.OPEN);

    private final Map<String, Map<String, Route>> byPath = new HashMap<>();
    private final List<Route> patterns = new ArrayList<>();
    private final List<Route> all = new ArrayList<>();

    private final List<Mount> mounts = new ArrayList<>();
    private final BooleanSupplier ready;

    /** {@code ready} tells whether the node may answer consumers now. */
    public Routes(BooleanSupplier ready) {
        this.ready = ready;
    }

    /** Opens a path prefix for routes. It answers {@link Dialect#notReady} while the node is not ready. */
    public Routes mount(String prefix, Dialect dialect) {
        return mount(prefix, dialect, (method, uri, path) -> ready.getAsBoolean() ? null : dialect.notReady());
    }

    /**
     * Opens a path prefix with a rule of its own for when it answers. The longest prefix of a path counts.
     *
     * @throws IllegalStateException if the prefix is mounted or has routes already
     */
    public Routes mount(String prefix, Dialect dialect, Gate gate) {
        Mount mount = new Mount(prefix, dialect, gate);
        if (!prefix.startsWith("/")
                || mounts.stream().anyMatch(other -> other.prefix().equals(prefix))
                || all.stream().anyMatch(route -> mount.covers(route.path()))) {
            throw new IllegalStateException(
                    "prefix: " + prefix + " (expected: a path, mounted once and before its routes)");
        }
        mounts.add(mount);
        mounts.sort(Comparator.comparingInt(each -> -each.prefix().length()));
        return this;
    }

    /** Begins a group of routes, whose paths continue {@code base}. It must lie in a mounted prefix. */
    public RouteGroup under(String base, Access access) {
        return under(List.of(base), access);
    }

    /** Begins a group whose routes exist under each of several aliases. */
    public RouteGroup under(List<String> bases, Access access) {
        return new RouteGroup(this, bases, access, null);
    }

    void add(String method, String path, Access access, @Nullable Dialect dialect, Operation operation, Watch watch) {
        Mount mount = mountOf(path);
        if (mount.equals(UNMOUNTED)) {
            throw new IllegalStateException("route: " + method + " " + path + " (expected: in a mounted prefix)");
        }
        boolean ofClients = ClientCalls.contains(method, path);
        Route route = new Route(
                method,
                path,
                ofClients ? access.forClients() : Objects.requireNonNull(access),
                mount,
                dialect == null ? mount.dialect() : dialect,
                operation,
                watch,
                usualCost(method, access, ofClients));
        Route before =
                byPath.computeIfAbsent(path, any -> new LinkedHashMap<>()).putIfAbsent(method, route);
        if (before != null) {
            throw new IllegalStateException("route: " + method + " " + path + " (expected: once)");
        }
        if (route.isPattern()) {
            patterns.add(route);
        }
        all.add(route);
    }

    /** So a read that nobody has thought about is bounded. The reads of clients share their responses. */
    private static Cost usualCost(String method, Access access, boolean ofClients) {
        if (access.rule().equals(Rule.OPEN)) {
            return Cost.URGENT;
        }
        return method.equals("GET") && !ofClients ? Cost.SCAN : Cost.SMALL;
    }

    /** Returns all routes, in the order in which they were added. */
    public List<Route> all() {
        return Collections.unmodifiableList(all);
    }

    /** Returns the mounted prefixes. */
    public List<Mount> mounts() {
        return Collections.unmodifiableList(mounts);
    }

    /** Returns the mount that a path lies in; for any other path one without routes. */
    public Mount mountOf(String path) {
        for (Mount mount : mounts) {
            if (mount.covers(path)) {
                return mount;
            }
        }
        return UNMOUNTED;
    }

    /**
     * Returns the route for a request, or null. {@code HEAD} uses the {@code GET} route, unless that one streams. So does
     * {@code OPTIONS} on a fixed path that is open to all, because HAProxy probes with it.
     */
    public @Nullable Route find(String method, String path) {
        Map<String, Route> methods = at(path);
        Route route = methods.get(method);
        if (route != null) {
            return route;
        }
        Route get = methods.get("GET");
        if (get == null || get.handler() instanceof StreamHandler.Streaming) {
            return null;
        }
        boolean probe = method.equals("OPTIONS")
                && !get.isPattern()
                && get.access().rule().equals(Rule.OPEN);
        return probe || method.equals("HEAD") ? get : null;
    }

    /** Returns the routes of a path by method; empty if there is no such path. */
    public Map<String, Route> at(String path) {
        Map<String, Route> exact = byPath.get(path);
        if (exact != null) {
            return exact;
        }
        for (Route pattern : patterns) {
            if (pattern.fits(path)) {
                return byPath.getOrDefault(pattern.path(), Map.of());
            }
        }
        return Map.of();
    }
}
