package io.registry.server.http.servlet;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Set;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Redirects {@code /}, and the context path without its slash, to the console. The location is relative to the request, so
 * it keeps the host, port and prefix of a proxy.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class RootRedirect extends ValveBase {

    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    private final String contextPath;

    /** {@code contextPath} has no slash at its end, and may be empty. */
    public RootRedirect(String contextPath) {
        super(true);
        this.contextPath = contextPath;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        String uri = request.getRequestURI();
        boolean abovePage = !contextPath.isEmpty() && ("/".equals(uri) || contextPath.equals(uri));
        if (abovePage && SAFE_METHODS.contains(request.getMethod())) {
            String page = contextPath + "/";
            response.setStatus(Response.SC_FOUND);
            response.setHeader("Location", page.substring(uri.lastIndexOf('/') + 1));
            if (uri.equals("/")) {
                // For clients that do not follow redirects, such as curl.
                response.setContentType("text/plain;charset=UTF-8");
                response.getWriter().write("The registry is at " + page + "\n");
            }
            return;
        }
        getNext().invoke(request, response);
    }
}
