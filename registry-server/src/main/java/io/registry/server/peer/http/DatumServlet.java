package io.registry.server.peer.http;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint for links between members. It needs no login, because the handshake authenticates callers by the
 * cluster secret.
 *
 * <p><b>Threading</b>: concurrent container threads.
 */
public final class DatumServlet extends HttpServlet {

    /** The path below the context path. */
    public static final String PATH = DatumWire.PATH;

    private static final long serialVersionUID = 1L;

    private final transient BiConsumer<HttpServletRequest, HttpServletResponse> closeConnection;
    private final transient Consumer<HttpServletRequest> markMember;

    /** Null before the peer transport starts and after it stops. */
    private final transient AtomicReference<@Nullable HttpPort> port = new AtomicReference<>();

    /**
     * Creates a servlet that answers 503 until a port is attached.
     *
     * @param closeConnection closes a request's connection after the response, without reading the rest of the body
     * @param markMember exempts a request's connection from the limits for clients
     */
    public DatumServlet(
            BiConsumer<HttpServletRequest, HttpServletResponse> closeConnection,
            Consumer<HttpServletRequest> markMember) {
        this.markMember = markMember;
        this.closeConnection = closeConnection;
    }

    void attach(HttpPort attached) {
        port.set(attached);
    }

    /** Closes incoming links and rejects new ones, so that no long poll delays the HTTP server's shutdown. */
    public void closeLinks() {
        HttpPort attached = port.getAndSet(null);
        if (attached != null) {
            attached.hangUp();
        }
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        if (!request.getMethod().equals(DatumWire.METHOD)) {
            response.setHeader("Allow", DatumWire.METHOD);
            answer(response, HttpServletResponse.SC_METHOD_NOT_ALLOWED, "method (expected: " + DatumWire.METHOD + ")");
            return;
        }
        HttpPort attached = port.get();
        if (attached == null) {
            answer(response, HttpServletResponse.SC_SERVICE_UNAVAILABLE, HttpPort.CLOSED);
            return;
        }
        DatumRequest asked;
        try {
            asked = DatumRequest.of(request);
        } catch (DatumRequest.Malformed e) {
            attached.refused();
            answer(response, HttpServletResponse.SC_BAD_REQUEST, String.valueOf(e.getMessage()));
            return;
        }
        HttpPort.Entry entry = attached.entry(asked);
        if (entry.member()) {
            markMember.accept(request);
        }
        if (entry.refusal() != null) {
            answer(response, entry.status(), entry.refusal());
        } else if (request.getContentLengthLong() > entry.limit().bytesMax()) {
            attached.refused();
            answer(
                    response,
                    HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE,
                    entry.limit().text());
        } else {
            Exchange.begin(
                    asked,
                    request,
                    response,
                    entry.within(),
                    entry.limit(),
                    () -> closeConnection.accept(request, response),
                    attached::take);
        }
    }

    private static void answer(HttpServletResponse response, int status, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        response.setStatus(status);
        response.setContentType(DatumWire.TEXT);
        response.setContentLength(bytes.length);
        response.getOutputStream().write(bytes);
    }
}
