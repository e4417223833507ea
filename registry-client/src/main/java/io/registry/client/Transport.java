package io.registry.client;

/** How a client talks to its servers. */
public enum Transport {
    /** One gRPC connection with server push. Persistent instances use HTTP if the server requires it. */
    GRPC,
    /** HTTP only, with heartbeats and polling: for Nacos 1.x servers and networks that block gRPC. */
    HTTP
}
