package io.registry.server.http.servlet;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.CoyoteAdapter;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.tomcat.util.buf.ByteChunk;
import org.apache.tomcat.util.buf.MessageBytes;

/**
 * Replaces the context path of some prefixes before Tomcat looks at them, so that valves, servlets and routes know only one
 * spelling.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class PrefixAlias extends CoyoteAdapter {

    private final int aliasLength;
    private final List<String> starts;
    private final byte[] contextPath;

    private PrefixAlias(Connector connector, String alias, String contextPath, List<String> prefixes) {
        super(connector);
        this.aliasLength = alias.length();
        this.starts = prefixes.stream().map(prefix -> alias + prefix).toList();
        this.contextPath = contextPath.getBytes(StandardCharsets.US_ASCII);
    }

    /** Makes a port serve some prefixes also under the context path {@code alias}. Call once, before the start. */
    public static void install(Connector connector, String alias, String contextPath, List<String> prefixes) {
        ((TomcatProtocol) connector.getProtocolHandler())
                .adaptBy(new PrefixAlias(connector, alias, contextPath, prefixes));
    }

    @Override
    protected boolean postParseRequest(
            org.apache.coyote.Request raw, Request request, org.apache.coyote.Response rawResponse, Response response)
            throws IOException, ServletException {
        MessageBytes uri = raw.requestURI();
        ByteChunk sent = uri.getByteChunk();
        if (uri.getType() == MessageBytes.T_BYTES && starts.stream().anyMatch(start -> sent.startsWith(start, 0))) {
            int rest = sent.getLength() - aliasLength;
            byte[] path = Arrays.copyOf(contextPath, contextPath.length + rest);
            System.arraycopy(sent.getBytes(), sent.getEnd() - rest, path, contextPath.length, rest);
            uri.setBytes(path, 0, path.length);
        }
        return super.postParseRequest(raw, request, rawResponse, response);
    }
}
