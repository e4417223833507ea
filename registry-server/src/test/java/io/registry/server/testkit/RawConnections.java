package io.registry.server.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Connections to a loopback port that send given bytes and read nothing unless asked. Not thread-safe. */
public final class RawConnections implements AutoCloseable {

    /** Half a request line. */
    public static final String UNFINISHED_HEAD = "GET /nacos/x";

    /** The head of a login whose body does not follow. */
    public static final String UNFINISHED_BODY = form("/v3/auth/user/login", 100);

    /** A long poll for an entry that never changes. */
    public static final String POLL = """
            POST /nacos/v1/cs/configs/listener?Listening-Configs=absent%02g%02%01 HTTP/1.1\r
            Host: localhost\r
            Long-Pulling-Timeout: 60000\r
            \r
            """;

    /** A change stream. */
    public static final String STREAM = get("/v3/admin/core/watch?call=/v3/admin/ns/drain/list");

    private static final int TIMEOUT_MILLIS = 20_000;

    private final int port;
    private final List<Socket> sockets = new ArrayList<>();

    public RawConnections(int port) {
        this.port = port;
    }

    /** Returns a complete request for a path below the context path. */
    public static String get(String path) {
        return "GET /nacos" + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    }

    /** Returns the head of a request that announces a form. */
    public static String form(String path, int bodyBytes) {
        return "POST /nacos" + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + bodyBytes
                + "\r\nContent-Type: application/x-www-form-urlencoded\r\n\r\n";
    }

    /** Opens connections and sends the same text on each. */
    public void open(int count, String text) {
        for (int i = 0; i < count; i++) {
            open(text);
        }
    }

    /** Opens a connection with a small receive buffer, and sends a text. */
    public Socket open(String text) {
        Socket socket = new Socket();
        sockets.add(socket);
        try {
            socket.setReceiveBufferSize(4_096);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
        } catch (IOException e) {
            throw new UncheckedIOException("connection " + sockets.size(), e);
        }
        send(socket, text);
        return socket;
    }

    /** Sends a text on every connection that the server has left open. */
    public void sendToAll(String text) {
        sockets.forEach(socket -> send(socket, text));
    }

    /** Returns false if the server has closed the connection. */
    public static boolean send(Socket socket, String text) {
        try {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Reads the status line and the headers of a response; empty if the server closes the connection instead. */
    public static String head(Socket socket) {
        StringBuilder head = new StringBuilder();
        try {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = socket.getInputStream().read();
                if (next < 0) {
                    break;
                }
                head.append((char) next);
            }
            return head.toString();
        } catch (SocketException e) {
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the server has closed a connection, and discards what it has sent. */
    public static boolean isClosed(Socket socket) {
        try {
            socket.setSoTimeout(1);
            socket.getInputStream().readAllBytes();
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Counts the connections that the server has left open. */
    public long countOpen() {
        return sockets.stream().filter(socket -> !isClosed(socket)).count();
    }

    @Override
    public void close() {
        try {
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        sockets.clear();
    }
}
