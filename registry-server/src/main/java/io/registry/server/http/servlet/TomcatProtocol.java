package io.registry.server.http.servlet;

import io.registry.server.http.servlet.HttpConnections.Phase;
import jakarta.servlet.ServletConnection;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.coyote.Adapter;
import org.apache.coyote.Processor;
import org.apache.coyote.RequestInfo;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.buf.MessageBytes;
import org.apache.tomcat.util.http.parser.HttpParser;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

/**
 * Tomcat's HTTP/1.1 with four additions for which it has no setting. A URL may contain unencoded UTF-8, which curl and
 * shell scripts send. A host name may have underscores, as those of containers do.
 * A connection without TLS or compression appears to the servlet as a {@link DirectConnection}. And
 * {@link TomcatEndpoint} keeps capacity free for probes and members.
 */
public final class TomcatProtocol extends Http11NioProtocol {

    /**
     * Each open request, so each long poll, holds three times this for its response. The socket's own buffer still gathers
     * the pieces into one write.
     */
    private static final int RESPONSE_BUFFER_BYTES = 1024;

    /** Each open request holds this for the trailers of a chunked body, which no route reads. */
    private static final int TRAILER_BYTES_MAX = 1024;

    private final TomcatEndpoint endpoint;
    private @Nullable HttpParser parser;
    private @Nullable Adapter ownAdapter;

    public TomcatProtocol() {
        this(new TomcatEndpoint());
    }

    private TomcatProtocol(TomcatEndpoint endpoint) {
        super(endpoint);
        this.endpoint = endpoint;
        setMaxTrailerSize(TRAILER_BYTES_MAX);
    }

    @Override
    public int getDesiredBufferSize() {
        return RESPONSE_BUFFER_BYTES;
    }

    /** Call before the start. Spring creates the protocol, so this cannot be an argument of the constructor. */
    public void limit(HttpCapacity capacity) {
        endpoint.limit(capacity);
    }

    /** Replaces the adapter that the connector will set. */
    void adaptBy(Adapter adapter) {
        ownAdapter = adapter;
    }

    /** Exempts a request's connection from the limits for clients. Call once the caller has proved to be a member. */
    public static void markMember(HttpServletRequest request) {
        if (request.getServletConnection() instanceof PortConnection connection) {
            connection.markMember();
        }
    }

    @Override
    public void init() throws Exception {
        parser = new NonAsciiParser(getRelaxedPathChars(), getRelaxedQueryChars());
        if (ownAdapter != null) {
            setAdapter(ownAdapter);
        }
        super.init();
    }

    @Override
    public @Nullable HttpParser getHttpParser() {
        return parser;
    }

    @Override
    protected Processor createProcessor() {
        return new Http11Processor(this, getAdapter()) {
            @Override
            protected ServletConnection getServletConnection() {
                ServletConnection connection = super.getServletConnection();
                boolean verbatim = !isSSLEnabled() && "off".equals(getCompression());
                PortSocket socket = (PortSocket) getSocketWrapper();
                Runnable markMember = () -> endpoint.markMember(socket);
                return verbatim
                        ? new DirectConnection(connection, markMember, socket)
                        : new PortConnection(connection, markMember, socket);
            }

            @Override
            public SocketState process(SocketWrapperBase<?> socket, SocketEvent event) throws IOException {
                RequestInfo requests = getRequest().getRequestProcessor();
                long before = requests.getRequestCount();
                SocketState state = super.process(socket, event);
                if (state != SocketState.CLOSED) {
                    boolean withRequest = state != SocketState.OPEN;
                    Phase phase = withRequest ? phase(socket) : Phase.IDLE;
                    endpoint.entered(socket, phase, withRequest, requests.getRequestCount() != before);
                }
                return state;
            }

            /**
             * At the end of a chunked body, Tomcat calls this within the request's own event. A second processor would
             * then take what follows on the socket for a new request, and answer it first or close the connection.
             */
            @Override
            protected void executeDispatches() {
                if (getRequest().isRequestThread()) {
                    clearDispatches();
                } else {
                    super.executeDispatches();
                }
            }

            @Override
            protected void parseHost(@Nullable MessageBytes header) {
                if (header == null
                        || header.getType() != MessageBytes.T_BYTES
                        || header.getByteChunk().indexOf('_', 0) < 0) {
                    super.parseHost(header);
                    return;
                }
                // Tomcat checks a copy with a letter in place of each underscore.
                String host = header.toString();
                byte[] letters = host.replace('_', 'x').getBytes(StandardCharsets.ISO_8859_1);
                MessageBytes copy = MessageBytes.newInstance();
                copy.setBytes(letters, 0, letters.length);
                super.parseHost(copy);
                MessageBytes name = getRequest().serverName();
                if (!name.isNull()) {
                    name.setString(host.substring(0, name.getLength()));
                }
            }

            private Phase phase(SocketWrapperBase<?> socket) {
                if (!isAsync()) {
                    // A late write event leaves the buffers with a connection that has no request.
                    return getRequest().getStartTimeNanos() == -1 ? Phase.IDLE : Phase.HEAD;
                }
                if (socket.hasDataToWrite()) {
                    return Phase.SENDING;
                }
                return isRequestBodyFullyRead() ? Phase.HELD : Phase.BODY;
            }
        };
    }

    /** Admits bytes above 127, which Tomcat passes as negative. {@code Params} checks that they are UTF-8. */
    private static final class NonAsciiParser extends HttpParser {

        NonAsciiParser(String relaxedPathChars, String relaxedQueryChars) {
            super(relaxedPathChars, relaxedQueryChars);
        }

        @Override
        public boolean isNotRequestTargetRelaxed(int c) {
            return c >= 0 && super.isNotRequestTargetRelaxed(c);
        }

        @Override
        public boolean isAbsolutePathRelaxed(int c) {
            return c < 0 || super.isAbsolutePathRelaxed(c);
        }

        @Override
        public boolean isQueryRelaxed(int c) {
            return c < 0 || super.isQueryRelaxed(c);
        }
    }
}
