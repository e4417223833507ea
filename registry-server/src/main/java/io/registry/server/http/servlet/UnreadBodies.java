package io.registry.server.http.servlet;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.ActionCode;

/**
 * Closes a connection whose request was answered before its body arrived. Tomcat would block the thread to drain the
 * body, so a few callers that announce a body and never send it could hold all threads.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class UnreadBodies extends ValveBase {

    private static final String REQUEST = UnreadBodies.class.getName();

    public UnreadBodies() {
        super(true);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        if (!announcesBody(request)) {
            getNext().invoke(request, response);
            return;
        }
        request.setAttribute(REQUEST, request);
        getNext().invoke(request, response);
        if (!request.isAsync()) {
            giveUpUnread(request, response);
        }
    }

    /** HTTP/2 needs no header for a body: it ends the stream with the headers if none follows. */
    private static boolean announcesBody(Request request) {
        long length;
        try {
            length = request.getContentLengthLong();
        } catch (IllegalArgumentException malformed) {
            // Tomcat has refused the request for this header, and closes the connection without draining it.
            return false;
        }
        if (length >= 0) {
            return length > 0;
        }
        return isHttp2(request)
                ? !request.getCoyoteRequest().isFinished()
                : request.getHeader("Transfer-Encoding") != null;
    }

    /** A request that cannot be parsed has no protocol. */
    static boolean isHttp2(HttpServletRequest request) {
        return "HTTP/2.0".equals(request.getProtocol());
    }

    /** Returns whether a request came with a body, of whatever type, even if that has been read since. */
    static boolean isAnnounced(HttpServletRequest request) {
        return request.getAttribute(REQUEST) != null;
    }

    /** Returns whether the whole body can be read without blocking. The stream's {@code available()} is at most 1. */
    static boolean hasArrived(HttpServletRequest request) {
        return request.getAttribute(REQUEST) instanceof Request inner && !waitsForTheRest(inner);
    }

    /** Closes the connection after the response if part of the body is outstanding. Also for asynchronous requests. */
    public static void giveUpUnread(HttpServletRequest request, HttpServletResponse response) {
        if (request.getAttribute(REQUEST) instanceof Request inner && waitsForTheRest(inner)) {
            giveUp(request, response);
        }
    }

    /** Closes the connection after the response, without draining the body. */
    public static void giveUp(HttpServletRequest request, HttpServletResponse response) {
        if (request.getAttribute(REQUEST) instanceof Request inner) {
            int status = response.getStatus();
            inner.getCoyoteRequest().action(ActionCode.DISABLE_SWALLOW_INPUT, null);
            // Tomcat treats the action as a server error and changes the status.
            response.setStatus(status);
            announceClose(request, response);
            MalformedRequests.answerIfBodyIsBroken(inner);
        }
    }

    /** HTTP/2 ends only the stream, and its clients discard a response that has this header. */
    static void announceClose(HttpServletRequest request, HttpServletResponse response) {
        if (!isHttp2(request)) {
            response.setHeader("Connection", "close");
        }
    }

    private static boolean waitsForTheRest(Request request) {
        AtomicBoolean read = new AtomicBoolean();
        request.getCoyoteRequest().action(ActionCode.REQUEST_BODY_FULLY_READ, read);
        if (read.get()) {
            return false;
        }
        request.getCoyoteRequest().action(ActionCode.AVAILABLE, false);
        long announced = request.getContentLengthLong();
        return announced < 0 || request.getCoyoteRequest().getAvailable() < announced;
    }
}
