package io.registry.server.api.naming;

import io.registry.server.codec.Deflated;
import io.registry.server.core.model.Agents;
import io.registry.server.core.service.ServicePayload;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Response;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Puts the shared instances of a list into a response, compressed if the caller accepts that and it pays. */
final class ListEncoding {

    /** The middle of a response that has no instances yet. */
    static final byte[] GAP = {};

    private static final Map<String, String> COMPRESSED = Map.of("Content-Encoding", "gzip", "Vary", "Accept-Encoding");

    /**
     * Nacos's SDKs copy this header from each other, and Nacos never compresses. Some of them cannot inflate: Java's 1.3.1
     * and 1.3.2, and early ones for Go.
     */
    private static final String HEADER_OF_SDKS = "gzip,deflate,sdch";

    /** The number of threads bounds the memory for encoding lists up to this size. */
    private static final int SHORT_BYTES_MAX = 64 * 1024;

    private final boolean compresses;

    /** Held to encode a longer list. After a change, each of its readers would otherwise make a copy. */
    private final ReentrantLock encoding = new ReentrantLock();

    ListEncoding(boolean compresses) {
        this.compresses = compresses;
    }

    Response fill(HttpCall call, Response around, ServicePayload instances) {
        boolean compressed = compresses && inflates(call);
        if (instances.length() <= SHORT_BYTES_MAX || instances.isEncoded(compressed)) {
            return fill(around, instances, compressed);
        }
        encoding.lock();
        try {
            return fill(around, instances, compressed);
        } finally {
            encoding.unlock();
        }
    }

    private static Response fill(Response around, ServicePayload instances, boolean compressed) {
        Deflated deflated = compressed ? instances.deflated() : null;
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
        return Agents.isNacosJava(agent, "1.4.0");
    }
}
