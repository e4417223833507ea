package io.registry.api.text;

import java.util.Map;

/** The metadata keys that show which frameworks have registered an address. */
public final class FrameworkKeys {

    /** Spring Cloud Alibaba sets it, and Dubbo does not. The server adds it where another client shares Dubbo's port. */
    public static final String SOURCE = "preserved.register.source";

    /** Every registration over Eureka's protocol has it. */
    public static final String EUREKA_STATUS = "eureka.status";

    /** Names the keys that are from another framework, which has registered on the other side of a mirror. */
    public static final String MIRRORED = "preserved.mirror.keys";

    /** Dubbo's checksum of what an application exports. */
    public static final String DUBBO_REVISION = "dubbo.metadata.revision";

    /** The port of an instance's gRPC server. */
    public static final String GRPC_PORT = "grpc.port";

    /** The same, as grpc-spring writes and reads it. */
    public static final String GRPC_SPRING_PORT = "gRPC_port";

    /** The starter sets it if it registers the port of a gRPC server, which serves nothing else. */
    public static final String GRPC_ONLY = "grpc.only";

    private FrameworkKeys() {}

    /** Returns whether a listed instance is the port of a gRPC server, which no web server shares. */
    public static boolean showOnlyGrpc(Map<String, String> metadata) {
        return "true".equals(metadata.get(GRPC_ONLY));
    }

    /** Returns whether Dubbo has registered the address under the name of its application. */
    public static boolean showDubbo(Map<String, String> metadata) {
        return metadata.containsKey("dubbo.metadata.storage-type") || metadata.containsKey(DUBBO_REVISION);
    }

    /** Returns whether a listed instance is Dubbo's own port, which no web server shares. */
    public static boolean showOnlyDubbo(Map<String, String> metadata) {
        return showDubbo(metadata)
                && !metadata.containsKey(SOURCE)
                && !metadata.containsKey(EUREKA_STATUS)
                && !metadata.containsKey(MIRRORED);
    }
}
