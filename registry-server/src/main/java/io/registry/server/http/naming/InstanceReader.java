package io.registry.server.http.naming;

import io.registry.api.model.Instance;
import io.registry.server.core.persistent.Switches;
import io.registry.server.http.MetadataText;
import java.util.Map;

/** Reads the instance that a v1 call describes. */
final class InstanceReader {

    private final Switches switches;

    InstanceReader(Switches switches) {
        this.switches = switches;
    }

    Instance read(V1Params params) {
        String ip = params.required("ip");
        int port = params.requiredInteger("port");
        double weight = params.decimal("weight", 1);
        boolean healthy = params.bool("healthy", true);
        Boolean enabled = params.bool("enabled");
        Map<String, String> metadata = MetadataText.parse(params.text("metadata"));
        String cluster = params.cluster();
        return new Instance(
                "",
                ip,
                port,
                weight,
                healthy,
                enabled == null ? params.bool("enable", true) : enabled,
                params.bool("ephemeral", switches.defaultInstanceEphemeral()),
                cluster,
                metadata);
    }
}
