package io.registry.server.http;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.model.Fault;
import io.registry.server.core.persistent.Switches;
import org.jspecify.annotations.Nullable;

/** Nacos's path prefixes, each with its dialect and with the states of the node in which it is refused. */
public final class NacosPaths {

    private final Readiness readiness;
    private final Switches switches;

    public NacosPaths(Readiness readiness, Switches switches) {
        this.readiness = readiness;
        this.switches = switches;
    }

    public void mount(Routes routes) {
        routes.mount("/v1", NacosDialect.V1, Gate.OPEN)
                .mount("/v2", NacosDialect.V2, Gate.OPEN)
                .mount("/v3", NacosDialect.V3, Gate.OPEN)
                .mount("/v1/ns/", NacosDialect.NAMING_V1, this::namingV1)
                .mount("/v2/ns/", NacosDialect.V2, this::naming)
                .mount("/v3/client/", NacosDialect.V3, this::naming)
                .mount("/v3/admin/ns/", NacosDialect.V3, this::naming)
                .mount("/v3/console/ns/", NacosDialect.V3, this::data)
                .mount("/v1/cs/", NacosDialect.V1, this::configuration)
                .mount("/v2/cs/", NacosDialect.V2, this::configuration)
                .mount("/v3/admin/cs/", NacosDialect.V3, this::configuration)
                .mount("/v3/console/cs/", NacosDialect.V3, this::configuration)
                .mount("/prometheus", NacosDialect.V1, this::prometheus);
    }

    /** After an error Prometheus keeps its current targets. */
    private @Nullable Response prometheus(String method, String uri, String path) {
        return readiness.isStarting() || readiness.isBehind() || readiness.awaitsProviders()
                ? Response.bare(503, refusal("STARTING"))
                : null;
    }

    /** Clients then try another member, where listeners hear of changes. */
    private @Nullable Response configuration(String method, String uri, String path) {
        if (readiness.phase() == Readiness.Phase.OUTSIDE) {
            return unavailable(path, "DOWN").because(Fault.REMOVED_MEMBER.with());
        }
        return readiness.staleness().isBehind() ? unavailable(path, "DOWN") : data(method, uri, path);
    }

    private @Nullable Response data(String method, String uri, String path) {
        return readiness.awaitsRestore() ? unavailable(path, "STARTING") : null;
    }

    private static Response unavailable(String path, String status) {
        return path.startsWith("/v3/")
                ? ResultBody.error(503, ResultBody.Code.SERVER_ERROR, refusal(status))
                : Response.bare(503, refusal(status));
    }

    private @Nullable Response namingV1(String method, String uri, String path) {
        if (setsSwitch(method, path)) {
            return null;
        }
        int limited = limit(uri);
        if (limited != 0) {
            return Response.bare(limited, "");
        }
        String closed = closed(method);
        return closed == null ? null : Response.bare(503, closed);
    }

    private @Nullable Response naming(String method, String uri, String path) {
        String closed = setsSwitch(method, path) ? null : closed(method);
        if (closed == null) {
            return null;
        }
        Response refusal = ResultBody.error(503, ResultBody.Code.SERVER_ERROR, closed);
        return readiness.phase() == Readiness.Phase.OUTSIDE ? refusal.because(Fault.REMOVED_MEMBER.with()) : refusal;
    }

    /** Always allowed; otherwise a disabled node could not be enabled again. */
    private static boolean setsSwitch(String method, String path) {
        return method.equals("PUT") && path.endsWith("/switches");
    }

    /** Returns why the node's status forbids a method, or null. */
    private @Nullable String closed(String method) {
        String status = readiness.statusForCalls();
        boolean open = switch (status) {
            case "UP" -> true;
            case "READ_ONLY" -> method.equals("GET");
            case "WRITE_ONLY" -> !method.equals("GET");
            default -> false;
        };
        return open ? null : refusal(status);
    }

    private static String refusal(String status) {
        return "server is " + status + "now, please try again later!";
    }

    /** Returns the status that an operator has set for a blocked path, or 0. */
    private int limit(String uri) {
        String limits = switches.value(Switches.LIMITED_URLS);
        if (limits == null || limits.isEmpty()) {
            return 0;
        }
        for (String limit : limits.split(",", -1)) {
            int colon = limit.lastIndexOf(':');
            if (uri.startsWith(limit.substring(0, colon))) {
                return Integer.parseInt(limit.substring(colon + 1));
            }
        }
        return 0;
    }
}
