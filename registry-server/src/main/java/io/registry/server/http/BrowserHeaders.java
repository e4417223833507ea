package io.registry.server.http;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.tomcat.util.http.MimeHeaders;

/**
 * Adds security headers to every response, including Tomcat's errors. Names and metadata are untrusted, and a browser
 * must not execute them.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class BrowserHeaders extends ValveBase {

    private static final String POLICY = "Content-Security-Policy";
    private static final List<Header> HEADERS = List.of(
            new Header(POLICY, "default-src 'self'"),
            new Header("X-Content-Type-Options", "nosniff"),
            new Header("X-Frame-Options", "DENY"));

    /** Creates the valve, which must come first in the pipeline. */
    public BrowserHeaders() {
        super(true);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        add(response);
        getNext().invoke(request, response);
        // Error handling may have reset the response.
        add(response);
    }

    private static void add(Response response) {
        if (!response.isCommitted() && !response.containsHeader(POLICY)) {
            for (Header header : HEADERS) {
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
