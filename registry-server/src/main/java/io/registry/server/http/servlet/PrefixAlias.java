package io.registry.server.http.servlet;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.CoyoteAdapter;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.tomcat.util.buf.ByteChunk;
import org.apache.tomcat.util.buf.MessageBytes;

/**
 * Replaces one prefix of request paths before Tomcat looks at them, so that valves, servlets and routes know only one
 * spelling.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class PrefixAlias extends CoyoteAdapter {

    private final String alias;
    private final byte[] prefix;

    private PrefixAlias(Connector connector, String alias, String prefix) {
        super(connector);
        this.alias = alias;
        this.prefix = prefix.getBytes(StandardCharsets.US_ASCII);
    }

    /** Makes a port serve under {@code alias} what lies under {@code prefix}. Call once, before the start. */
    public static void install(Connector connector, String alias, String prefix) {
        ((TomcatProtocol) connector.getProtocolHandler()).adaptBy(new PrefixAlias(connector, alias, prefix));
    }

    @Override
    protected boolean postParseRequest(
            org.apache.coyote.Request raw, Request request, org.apache.coyote.Response rawResponse, Response response)
            throws IOException, ServletException {
        MessageBytes uri = raw.requestURI();
        ByteChunk sent = uri.getByteChunk();
        if (uri.getType() == MessageBytes.T_BYTES && sent.startsWith(alias, 0)) {
            int rest = sent.getLength() - alias.length();
            byte[] path = Arrays.copyOf(prefix, prefix.length + rest);
            System.arraycopy(sent.getBytes(), sent.getEnd() - rest, path, prefix.length, rest);
            uri.setBytes(path, 0, path.length);
        }
        return super.postParseRequest(raw, request, rawResponse, response);
    }
}
