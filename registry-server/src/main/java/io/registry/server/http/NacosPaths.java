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
                ? unavailable(false, "STARTING")
                : null;
    }

    /** Clients then try another member, where listeners hear of changes. */
    private @Nullable Response configuration(String method, String uri, String path) {
        boolean down = readiness.phase() == Readiness.Phase.OUTSIDE
                || readiness.staleness().isBehind();
        return down ? unavailable(path.startsWith("/v3/"), "DOWN") : data(method, uri, path);
    }

    private @Nullable Response data(String method, String uri, String path) {
        return readiness.awaitsRestore() ? unavailable(path.startsWith("/v3/"), "STARTING") : null;
    }

    private Response unavailable(boolean inEnvelope, String status) {
        String text = "server is " + status + "now, please try again later!";
        Response response =
                inEnvelope ? ResultBody.error(503, ResultBody.Code.SERVER_ERROR, text) : Response.bare(503, text);
        if (readiness.phase() == Readiness.Phase.OUTSIDE) {
            return response.because(Fault.REMOVED_MEMBER.with());
        }
        return response.because(status.equals("STARTING") ? Fault.STARTING.with() : Fault.SERVER_STATUS.with(status));
    }

    private @Nullable Response namingV1(String method, String uri, String path) {
        if (setsSwitch(method, path)) {
            return null;
        }
        int limited = limit(uri);
        if (limited != 0) {
            return Response.bare(limited, "");
        }
        return closed(false, method);
    }

    private @Nullable Response naming(String method, String uri, String path) {
        return setsSwitch(method, path) ? null : closed(true, method);
    }

    /** Always allowed; otherwise a disabled node could not be enabled again. */
    private static boolean setsSwitch(String method, String path) {
        return method.equals("PUT") && path.endsWith("/switches");
    }

    /** Returns the refusal if the node's status forbids a method. */
    private @Nullable Response closed(boolean inEnvelope, String method) {
        String status = readiness.statusForCalls();
        boolean open = switch (status) {
            case "UP" -> true;
            case "READ_ONLY" -> method.equals("GET");
            case "WRITE_ONLY" -> !method.equals("GET");
            default -> false;
        };
        return open ? null : unavailable(inEnvelope, status);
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
