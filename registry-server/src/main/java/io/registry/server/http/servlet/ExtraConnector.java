package io.registry.server.http.servlet;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/** Tomcat's connector for an {@link ExtraPort}. */
public class ExtraConnector extends Connector {

    private final ExtraPort extra;
    private final String contextPath;

    /** {@code contextPath} is that of the main port. */
    public ExtraConnector(ExtraPort extra, String contextPath) {
        super(TomcatProtocol.class.getName());
        this.extra = extra;
        this.contextPath = contextPath;
    }

    /** Takes the port's number, and shares the capacity of the main port. Call after any other customization. */
    public final void configure(HttpCapacity main) {
        setPort(extra.port());
        PrefixAlias.install(this, extra.contextPath(), contextPath, extra.prefixes());
        ReservedPaths paths = main.paths().moved(contextPath, extra.contextPath());
        ((TomcatProtocol) getProtocolHandler())
                .limit(new HttpCapacity(main.connections(), main.counters(), paths, main.reserve(), main.permits()));
    }

    private boolean serves(String uri) {
        return extra.prefixes().stream().anyMatch(prefix -> (uri + "/").startsWith(contextPath + prefix + "/"));
    }

    /**
     * Answers 404 where a request to an extra port lies outside of its prefixes.
     *
     * <p><b>Threading</b>: stateless.
     */
    public static final class Guard extends ValveBase {

        public Guard() {
            super(true);
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            // Routes are found by the path as it was sent, and servlets by the normalized one.
            if (request.getConnector() instanceof ExtraConnector port
                    && !(port.serves(request.getRequestURI()) && port.serves(request.getDecodedRequestURI()))) {
                String advice = "not served on this port (expected: a path under " + port.extra.contextPath()
                        + port.extra.prefixes().get(0) + "; the API and the console are on the main HTTP port, under "
                        + port.contextPath + "/)\n";
                ResponseWriter.write(io.registry.server.http.Response.text(404, advice), response);
            } else {
                getNext().invoke(request, response);
            }
        }
    }
}
