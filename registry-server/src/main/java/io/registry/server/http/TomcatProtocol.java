package io.registry.server.http;

import jakarta.servlet.ServletConnection;
import org.apache.coyote.Processor;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.http.parser.HttpParser;
import org.apache.tomcat.util.net.NioEndpoint.NioSocketWrapper;
import org.jspecify.annotations.Nullable;

/**
 * Tomcat's HTTP/1.1 with two additions for which it has no setting. A URL may contain unencoded UTF-8, which curl and
 * shell scripts send. And a connection without TLS or compression appears to the servlet as a
 * {@link DirectConnection}.
 */
public final class TomcatProtocol extends Http11NioProtocol {

    private @Nullable HttpParser parser;

    @Override
    public void init() throws Exception {
        parser = new NonAsciiParser(getRelaxedPathChars(), getRelaxedQueryChars());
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
                return verbatim && getSocketWrapper() instanceof NioSocketWrapper socket
                        ? new DirectConnection(connection, socket)
                        : connection;
            }
        };
    }

    /** Admits bytes above 127, which Tomcat passes as negative. {@link HttpParams} checks that they are UTF-8. */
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
