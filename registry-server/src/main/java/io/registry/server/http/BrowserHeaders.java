package io.registry.server.http;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Adds security headers to every response, including Tomcat's errors. Names and metadata are untrusted, and a browser
 * must not execute them.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class BrowserHeaders extends ValveBase {

    private static final String POLICY = "Content-Security-Policy";

    /** Creates the valve, which must come first in the pipeline. */
    public BrowserHeaders() {
        super(true);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        add(response);
        getNext().invoke(request, response);
        if (!response.isCommitted() && !response.containsHeader(POLICY)) {
            // Error handling has reset the response.
            add(response);
        }
    }

    private static void add(Response response) {
        response.setHeader(POLICY, "default-src 'self'");
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setHeader("X-Frame-Options", "DENY");
    }
}
