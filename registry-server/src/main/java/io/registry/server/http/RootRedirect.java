package io.registry.server.http;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Set;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Leads whoever asks for the bare address of a node to its page, which is below the path that all clients use.
 *
 * <p><b>Threading</b>: container threads, many at once; holds nothing that changes.
 */
public final class RootRedirect extends ValveBase {

    private static final Set<String> LOOKING = Set.of("GET", "HEAD");

    private final String page;

    /**
     * Makes the valve.
     *
     * @param page the path of the page
     */
    public RootRedirect(String page) {
        super(true);
        this.page = page;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        if ("/".equals(request.getRequestURI()) && LOOKING.contains(request.getMethod())) {
            // Without the host: a proxy may have another name than the node.
            response.setStatus(Response.SC_FOUND);
            response.setHeader("Location", page);
            // For those who do not follow, as curl does not.
            response.setContentType("text/plain;charset=UTF-8");
            response.getWriter().write("The registry is at " + page + "\n");
            return;
        }
        getNext().invoke(request, response);
    }
}
