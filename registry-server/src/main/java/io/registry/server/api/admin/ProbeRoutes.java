package io.registry.server.api.admin;

import io.registry.server.core.command.Readiness;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.http.Access;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The liveness and readiness probes of all API versions. */
final class ProbeRoutes {

    private static final String NOT_READY = "naming not in readiness";
    private static final String STUCK = "event loop is stuck";

    private static final String LIVENESS = "Fails if the event loop is stuck.";
    private static final String READINESS = "Fails while this member is not ready.";
    private static final Response V1_OK = Response.text(200, "OK");

    record Greeting(String msg) {}

    private final Readiness readiness;
    private final BooleanSupplier loopStuck;
    private final ServiceManager services;
    private final int port;

    ProbeRoutes(Readiness readiness, BooleanSupplier loopStuck, ServiceManager services, int port) {
        this.readiness = readiness;
        this.loopStuck = loopStuck;
        this.services = services;
        this.port = port;
    }

    void addTo(Routes routes) {
        routes.under("/v1/console/health", Access.OPEN)
                .get("/liveness", livenessV1Operation())
                .get("/readiness", readinessV1Operation());
        Operation liveness = livenessOperation();
        routes.under(List.of("/v2/console/health", "/v3/admin/core/state"), Access.OPEN)
                .get("/liveness", liveness)
                .get("/readiness", readinessOperation());
        routes.under("/v3/console/health", Access.OPEN)
                .get("/liveness", liveness)
                .get("/readiness", consoleReadinessOperation());
        // Where nacos-maintainer-client asks. It reads only the status.
        routes.under("/v3/admin/core/ops", Access.OPEN).get("/readiness", consoleReadinessOperation());
        routes.under("/v1/ns/health", Access.OPEN).get("/server", helloOperation());
    }

    private Operation livenessV1Operation() {
        return Operation.of(LIVENESS, call -> loopStuck.getAsBoolean() ? Response.text(500, STUCK) : V1_OK)
                .returnsText();
    }

    private Operation readinessV1Operation() {
        return Operation.of(READINESS, call -> readiness.isReady() ? V1_OK : Response.text(500, NOT_READY))
                .returnsText();
    }

    private Operation livenessOperation() {
        return Operation.of(LIVENESS, call -> live()).returns(String.class);
    }

    private Response live() {
        return loopStuck.getAsBoolean()
                ? ResultBody.error(500, ResultBody.Code.SERVER_ERROR, STUCK, null)
                : ResultBody.OK;
    }

    private Operation readinessOperation() {
        return Operation.of(
                        "Tells by its code whether this member is ready; the status is 200 either way.",
                        call -> ready(200))
                .returns(String.class);
    }

    private Operation consoleReadinessOperation() {
        return Operation.of(READINESS, call -> ready(500)).returns(String.class);
    }

    /** Some versions report "not ready" in the status, others only in the body. */
    private Response ready(int otherwise) {
        return readiness.isReady()
                ? ResultBody.OK
                : ResultBody.error(otherwise, ResultBody.Code.SERVER_ERROR, NOT_READY, null);
    }

    private Operation helloOperation() {
        return Operation.of("Returns a greeting with the number of services.", call -> hello())
                .returnsBare(Greeting.class);
    }

    private Response hello() {
        return RecordJson.bare(new Greeting("Hello! I am Nacos-Naming and healthy! total services: "
                + services.serviceCount() + ", local port:" + port));
    }
}
