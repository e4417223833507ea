package io.registry.server.http.servlet;

import io.registry.server.http.Response;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Map;
import org.apache.catalina.connector.Request;
import org.apache.catalina.valves.ValveBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Tomcat's bare page for a request that it cannot parse with the likely causes. Tomcat's own message is not
 * sent, because it quotes the URL, which may hold a password.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class MalformedRequests extends ValveBase {

    private static final Logger log = LoggerFactory.getLogger(MalformedRequests.class);

    private static final Response ADVICE = Response.text(
            400,
            "malformed or oversized request line or headers (expected: a percent-encoded URL, with %20 for a space, %23"
                    + " for # and %25 for %, and long values in a form body; curl --data-urlencode does both)\n");

    private static final Response BROKEN_BODY = Response.text(
            400, "malformed or incomplete body (expected: as many bytes as Content-Length says, or valid chunks)\n");

    private static final Response STOPPING = Response.text(503, "server is stopping, please try again later!");

    /** What replaces each status that Tomcat sets before it passes a request on. 414 is for a long request line. */
    private static final Map<Integer, Response> REPLACEMENTS = Map.of(400, ADVICE, 414, ADVICE, 503, STOPPING);

    public MalformedRequests() {
        super(true);
    }

    @Override
    public void invoke(Request request, org.apache.catalina.connector.Response response)
            throws IOException, ServletException {
        Response replacement = REPLACEMENTS.get(response.getStatus());
        if (replacement != null && !request.isAsync() && takeOver(response)) {
            ResponseWriter.write(replacement, response);
        } else {
            getNext().invoke(request, response);
        }
    }

    /** Answers at once if Tomcat could not read the body. In an asynchronous request, it would turn its own 400 into 500. */
    static void answerIfBodyIsBroken(Request request) {
        org.apache.catalina.connector.Response response = request.getResponse();
        if (request.getCoyoteRequest().isExceptionPresent()
                && response.getStatus() == BROKEN_BODY.status()
                && takeOver(response)) {
            try {
                ResponseWriter.writeAhead(BROKEN_BODY, response);
            } catch (IOException e) {
                log.debug("response not sent", e);
            }
        }
    }

    /** Opens a response that waits for Tomcat's error page. Returns false for any other. */
    private static boolean takeOver(org.apache.catalina.connector.Response response) {
        if (!response.setErrorReported()) {
            return false;
        }
        response.setSuspended(false);
        response.setAppCommitted(false);
        return true;
    }
}
