package io.registry.client.runtime;

/** The client's name and version, sent in the gRPC set-up and the HTTP {@code User-Agent} header. */
public final class ClientVersion {

    public static final String TEXT = "Registry-Java-Client:v0.1.0";

    private ClientVersion() {}
}
