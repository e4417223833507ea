package io.registry.server.http.servlet;

import io.registry.proto.http.HttpHeaders;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.tomcat.util.http.MimeHeaders;

/**
 * Adds the constant headers to every response, including Tomcat's errors: the id by which clients notice a restart, and
 * the security headers. Names and metadata are untrusted, and a browser must not execute them.
 *
 * <p>No response may be stored, because a shared cache takes a call with an {@code accessToken} for an anonymous one.
 * Static files replace that header with their own.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class ResponseHeaders extends ValveBase {

    private static final String POLICY = "Content-Security-Policy";

    private final List<Header> headers;

    /**
     * Creates the valve, which must come first in the pipeline.
     *
     * @param process an id that differs between nodes and between starts of one node
     */
    public ResponseHeaders(String process) {
        super(true);
        headers = List.of(
                new Header(POLICY, "default-src 'self'"),
                new Header("X-Content-Type-Options", "nosniff"),
                new Header("X-Frame-Options", "DENY"),
                // Both as Nacos sends them with a text.
                new Header("Cache-Control", "no-cache,no-store"),
                new Header("Pragma", "no-cache"),
                new Header(HttpHeaders.PROCESS, process));
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        add(response);
        getNext().invoke(request, response);
        // Error handling may have reset the response.
        add(response);
    }

    private void add(Response response) {
        if (!response.isCommitted() && !response.containsHeader(POLICY)) {
            for (Header header : headers) {
                header.addTo(response.getCoyoteResponse().getMimeHeaders());
            }
        }
    }

    /** Encoded once, because Tomcat would convert and filter the strings for every response. */
    private static final class Header {

        private final byte[] name;
        private final byte[] value;

        Header(String name, String value) {
            this.name = name.getBytes(StandardCharsets.US_ASCII);
            this.value = value.getBytes(StandardCharsets.US_ASCII);
        }

        /** Passes copies, which Tomcat may reuse as buffers. */
        void addTo(MimeHeaders headers) {
            headers.addValue(name.clone(), 0, name.length).setBytes(value.clone(), 0, value.length);
        }
    }
}
