package io.registry.server.api.naming;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.Utf8Json;
import io.registry.server.core.command.HeartbeatResult;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.model.Fault;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;

/** Handles the full and light heartbeats of v1 and v2. */
final class HeartbeatApi {

    private static final Param.Given<String> IP = InstanceParams.OPTIONAL_IP.orElse("");
    private static final Param.Given<Integer> PORT = InstanceParams.OPTIONAL_PORT.orElse(0);
    private static final Param<BeatText> BEAT = Param.text(
                    "beat",
                    "A JSON object with ip, port, cluster, weight and metadata, which registers an unknown instance.")
            .large()
            .map(BeatText::parse);

    /** Describes the response. */
    record Heartbeat(long clientBeatInterval, int code, boolean lightBeatEnabled) {}

    private final InstanceOperator instances;

    HeartbeatApi(InstanceOperator instances) {
        this.instances = instances;
    }

    /** Describes a handler that reads the service and the cluster, and calls {@link #answer}. */
    static Operation operation(Handler handler, Input service, Input cluster) {
        return Operation.of("Keeps an ephemeral instance alive; code 20404 asks to register again.", handler)
                .params(service, IP, PORT, cluster, BEAT)
                .returnsBare(Heartbeat.class);
    }

    /** Handles a heartbeat. Address and cluster in a full one override the parameters; the service does not. */
    Response answer(HttpCall call, ServiceKey service, String cluster) {
        String ip = call.params().get(IP);
        int port = call.params().get(PORT);
        BeatText beat = call.params().get(BEAT);
        HeartbeatResult result;
        if (beat == null) {
            result = call.await(instances.beat(call.origin(), service, ip, port, null));
        } else {
            Instance full = beat.instance(
                    beat.ip() == null ? ip : beat.ip(),
                    beat.port() == null ? port : beat.port(),
                    beat.cluster() == null ? cluster : beat.cluster());
            check(beat, full);
            result = call.await(instances.beat(call.origin(), service, full.ip(), full.port(), full));
        }
        return Response.json(new Utf8Json(80)
                .beginObject()
                .field("clientBeatInterval", result.intervalMillis())
                .field("code", result.code())
                .field("lightBeatEnabled", result.light())
                .endObject()
                .toBytes());
    }

    private static void check(BeatText beat, Instance full) {
        if (!beat.ephemeral()) {
            throw Fault.BAD_PARAMETER.error(
                    "beat: ephemeral=false (expected: true; persistent instances do not beat)", "beat");
        }
        if (full.ip().isEmpty()) {
            throw Fault.REQUIRED.error("Param 'ip' is required.", "ip");
        }
    }
}
