package io.registry.server.http;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds routes that share their access rule and the start of their path. See {@link Routes#under}. */
public final class RouteGroup {

    private final Routes routes;
    private final List<String> bases;
    private final Access access;
    private final @Nullable Dialect dialect;

    RouteGroup(Routes routes, List<String> bases, Access access, @Nullable Dialect dialect) {
        this.routes = routes;
        this.bases = bases;
        this.access = access;
        this.dialect = dialect;
    }

    /** Returns a group with the same paths and another access rule. */
    public RouteGroup with(Access other) {
        return new RouteGroup(routes, bases, other, dialect);
    }

    /** Returns a group whose handlers' errors deviate from the dialect of their prefix. */
    public RouteGroup speaking(Dialect other) {
        return new RouteGroup(routes, bases, access, other);
    }

    public RouteGroup get(String path, Operation operation) {
        return add("GET", path, operation);
    }

    /** Adds a route that change streams may follow. Of several aliases, they know only the first. */
    public RouteGroup get(String path, Operation operation, Watch watch) {
        for (int i = 0; i < bases.size(); i++) {
            routes.add("GET", bases.get(i) + path, access, dialect, operation, i == 0 ? watch : Watch.NEVER);
        }
        return this;
    }

    public RouteGroup post(String path, Operation operation) {
        return add("POST", path, operation);
    }

    public RouteGroup put(String path, Operation operation) {
        return add("PUT", path, operation);
    }

    public RouteGroup patch(String path, Operation operation) {
        return add("PATCH", path, operation);
    }

    public RouteGroup delete(String path, Operation operation) {
        return add("DELETE", path, operation);
    }

    private RouteGroup add(String method, String path, Operation operation) {
        bases.forEach(base -> routes.add(method, base + path, access, dialect, operation, Watch.NEVER));
        return this;
    }
}
