package io.registry.server.api.naming;

import io.registry.server.codec.Deflated;
import io.registry.server.core.service.ServicePayload;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Response;
import java.util.List;
import java.util.Map;

/** Puts the shared instances of a list into a response, compressed if the caller accepts that and it pays. */
record ListEncoding(boolean compresses) {

    /** The middle of a response that has no instances yet. */
    static final byte[] GAP = {};

    private static final Map<String, String> COMPRESSED = Map.of("Content-Encoding", "gzip", "Vary", "Accept-Encoding");

    /**
     * Nacos's SDKs copy this header from each other, and Nacos never compresses. Some of them cannot inflate: Java's 1.3.1
     * and 1.3.2, and early ones for Go.
     */
    private static final String HEADER_OF_SDKS = "gzip,deflate,sdch";

    Response fill(HttpCall call, Response around, ServicePayload instances) {
        Deflated deflated = compresses && inflates(call) ? instances.deflated() : null;
        if (deflated == null) {
            return Response.json(around.head(), instances.hosts(), around.tail());
        }
        List<byte[]> parts = deflated.gzipBetween(around.head(), around.tail());
        return Response.json(parts.get(0), parts.get(1), parts.get(2)).with(COMPRESSED);
    }

    private static boolean inflates(HttpCall call) {
        String accepted = call.header("Accept-Encoding").replace(" ", "");
        String agent = call.agent();
        if (agent.startsWith("Go-http-client")) {
            // Go inflates only if it has added the header itself. nacos-controller sets its own, and reads plain JSON.
            return accepted.equals("gzip");
        }
        if (!accepted.equals(HEADER_OF_SDKS)) {
            return call.acceptsGzip();
        }
        return agent.startsWith("Nacos-Java-Client") && PushAgents.isAtLeast(PushAgents.version(agent), "1.4.0");
    }
}
