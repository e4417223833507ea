package io.registry.client.runtime;

/** The client's name and version, sent in the gRPC set-up and the HTTP {@code User-Agent} header. */
public final class ClientVersion {

    /** The build fills in the version. A constant survives shading and native images; a manifest does not. */
    public static final String TEXT = "Registry-Java-Client:v${project.version}";

    private ClientVersion() {}
}
