package io.registry.server.api.naming;

import io.registry.api.check.Names;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.server.core.model.Fault;
import io.registry.server.http.JsonText;
import io.registry.server.http.MetadataText;
import io.registry.server.http.Params;
import io.registry.server.http.RejectedRequest;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of a full heartbeat, which carries enough to register the instance. Unused fields of old clients ({@code
 * period}, {@code scheduled}, {@code cpu}) are ignored. So is the service name: the request's parameter decides. Absent
 * address fields are null.
 *
 * @param weight 0..10000; 1 if absent
 * @param ephemeral true if absent
 */
record BeatText(
        @Nullable String ip,
        @Nullable Integer port,
        @Nullable String cluster,
        double weight,
        boolean ephemeral,
        Map<String, String> metadata) {

    /**
     * Parses a heartbeat.
     *
     * @throws RegistryException if the text is not a JSON object or a field is invalid
     * @throws RejectedRequest if address, port or cluster are malformed
     */
    static BeatText parse(String text) {
        Map<String, @Nullable Object> beat = JsonText.object("beat", text);
        if (beat == null) {
            throw Params.refusal("beat", text, "a JSON object");
        }
        String ip = blankToNull(JsonText.scalar(beat, "ip"));
        String port = blankToNull(JsonText.scalar(beat, "port"));
        String cluster = blankToNull(JsonText.scalar(beat, "cluster"));
        RejectedRequest.ifMalformed(Names.formatIp(ip), Fault.HOST);
        RejectedRequest.ifMalformed(Names.formatPort(port), Fault.PORT);
        RejectedRequest.ifMalformed(Names.formatCluster(cluster), Fault.CLUSTER_NAME);
        String weight = blankToNull(JsonText.scalar(beat, "weight"));
        String ephemeral = blankToNull(JsonText.scalar(beat, "ephemeral"));
        return new BeatText(
                ip,
                port == null ? null : Integer.valueOf(port),
                cluster,
                weight == null ? 1 : InstanceParams.WEIGHT.valueOf(weight),
                ephemeral == null || InstanceParams.EPHEMERAL.valueOf(ephemeral),
                MetadataText.member(beat.get("metadata")));
    }

    /** Returns the instance to register if the heartbeat finds none. */
    Instance instance(String address, int portNumber, String clusterName) {
        return new Instance("", address, portNumber, weight, true, true, true, clusterName, metadata);
    }

    private static @Nullable String blankToNull(@Nullable String value) {
        return value == null || value.isBlank() ? null : value;
    }
}
