package io.registry.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Http;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A running pod, with the probes and the grace period of its specification. */
final class Pod {

    final String name;
    final String ip;

    private final ControlPlane plane;
    private final JsonNode spec;
    private final Process process;
    private final Probe startup;
    private final Probe liveness;
    private final Probe readiness;
    private @Nullable Instant killAt;
    private volatile boolean crashed;
    private boolean ready;

    Pod(ControlPlane plane, JsonNode object, String ip, Process process) {
        this.plane = plane;
        this.name = object.at("/metadata/name").asString();
        this.spec = object.required("spec");
        this.ip = ip;
        this.process = process;
        this.startup = new Probe("startupProbe");
        this.liveness = new Probe("livenessProbe");
        this.readiness = new Probe("readinessProbe");
    }

    /** Kills the container, which stays down until the pod is replaced. */
    void crash() {
        crashed = true;
        process.destroyForcibly().onExit().join();
    }

    /** Runs the probes that are due, and reports a change of readiness. */
    void probe() {
        assertThat(process.isAlive() || crashed).as("%s is running", name).isTrue();
        Probe vital = startup.passing ? liveness : startup;
        vital.runIfDue();
        assertThat(vital.hasFailed() && !crashed)
                .as("%s fails %s", name, vital.settings)
                .isFalse();
        if (startup.passing) {
            readiness.runIfDue();
        }
        if (ready != readiness.passing) {
            ready = readiness.passing;
            plane.setReady(name, ready);
        }
    }

    /** Sends SIGTERM at the first call; returns whether the container has ended. */
    boolean terminate() {
        if (killAt == null) {
            killAt = Instant.now()
                    .plusSeconds(spec.required("terminationGracePeriodSeconds").asInt());
            process.destroy();
        }
        assertThat(Instant.now()).as("%s ends within its grace period", name).isBefore(killAt);
        return !process.isAlive();
    }

    private final class Probe {

        private final JsonNode settings;
        private final Http http;
        private final String path;
        private Instant due = Instant.now();
        private int failures;
        private boolean passing;

        Probe(String kind) {
            settings = spec.requiredAt("/containers/0/" + kind);
            JsonNode get = settings.required("httpGet");
            JsonNode port = spec.at("/containers/0/ports")
                    .valueStream()
                    .filter(each -> each.path("name").equals(get.path("port")))
                    .findFirst()
                    .orElseThrow();
            http = Http.at(get.path("scheme").asString() + "://" + ip + ":" + port.path("containerPort"));
            path = get.path("path").asString();
        }

        void runIfDue() {
            if (Instant.now().isAfter(due)) {
                due = Instant.now()
                        .plusSeconds(settings.required("periodSeconds").asInt());
                Duration timeout =
                        Duration.ofSeconds(settings.required("timeoutSeconds").asInt());
                failures = http.timeout(timeout).succeeds(path) ? 0 : failures + 1;
                passing = failures == 0 || (passing && !hasFailed());
            }
        }

        boolean hasFailed() {
            return failures >= settings.required("failureThreshold").asInt();
        }
    }
}
