package io.registry.server.api.naming;

import io.registry.server.core.client.ConnectionDetails;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.Viewer;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Param;
import io.registry.server.http.Params;

/** The parameters with which a consumer chooses instances. Its address also counts, so they are read from the call. */
final class SelectionParams {

    /** As long as a connection's label may be. */
    private static final int ZONE_MAX = 256;

    private static final Param<String> ZONE = Param.text(
                    "zone", "The caller's zone, if not that of its address. With *, no traffic rule changes the list.")
            .where(zone -> zone.length() <= ZONE_MAX, "at most " + ZONE_MAX + " characters");

    private static final Param.Given<String> CLIENT_IP = Param.text(
                    "clientIP", "The caller's address, for its zone behind a trusted proxy that reports none.")
            .orElse("");

    private final Param.Given<String> clusters;

    /** The name of the clusters' parameter differs between versions. */
    SelectionParams(String name) {
        clusters = Param.text(name, "Only instances of these clusters, separated by commas.")
                .orElse("");
    }

    Input[] inputs() {
        return new Input[] {clusters, InstanceParams.HEALTHY_ONLY, ZONE, CLIENT_IP};
    }

    Selection of(HttpCall call) {
        Params params = call.params();
        String address = call.address().declaring(params.get(CLIENT_IP)).apparent();
        return new Selection(
                params.get(clusters),
                params.get(InstanceParams.HEALTHY_ONLY),
                Viewer.of(params.get(ZONE), address, ConnectionDetails.isOwnClient(call.agent())));
    }
}
