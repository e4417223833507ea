package io.registry.server.ldap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Hashtable;
import java.util.Map;
import javax.naming.NamingException;
import javax.naming.ldap.InitialLdapContext;
import javax.naming.ldap.LdapContext;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Hands a connected socket to the JDK's LDAP provider, which takes a factory only by its class name. The provider gets no
 * second one, so it cannot silently reconnect without StartTLS and send a password in the clear.
 */
public final class LdapSockets extends SocketFactory {

    private static final ThreadLocal<@Nullable Socket> OFFERED = new ThreadLocal<>();

    private LdapSockets() {}

    /** Called by the provider. */
    public static SocketFactory getDefault() {
        return new LdapSockets();
    }

    // The provider takes its settings as a Hashtable.
    @SuppressWarnings("JdkObsolete")
    static LdapContext open(Socket socket, Map<String, String> settings) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>(settings);
        environment.put("java.naming.ldap.factory.socket", LdapSockets.class.getName());
        Thread thread = Thread.currentThread();
        ClassLoader loader = thread.getContextClassLoader();
        thread.setContextClassLoader(LdapSockets.class.getClassLoader());
        OFFERED.set(socket);
        try {
            return new InitialLdapContext(environment, null);
        } finally {
            OFFERED.remove();
            thread.setContextClassLoader(loader);
        }
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return offered();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return offered();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return offered();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return offered();
    }

    private static Socket offered() throws IOException {
        Socket socket = OFFERED.get();
        if (socket == null) {
            throw new IOException("the connection was closed");
        }
        return socket;
    }
}
