package io.registry.proto.http;

/** HTTP headers that this project adds to the Nacos API. */
public final class HttpHeaders {

    /** Identifies the server process in every response. The value changes on restart. */
    public static final String PROCESS = "Registry-Process";

    private HttpHeaders() {}
}
