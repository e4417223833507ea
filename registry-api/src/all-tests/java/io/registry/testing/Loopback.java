package io.registry.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** The loopback addresses of this machine. Of 127.0.0.0/8, a Mac has only 127.0.0.1. */
public final class Loopback {

    private Loopback() {}

    /** Skips the test if this machine lacks an address. */
    public static void assume(String ip) {
        assumeTrue(has(ip), "needs the loopback address " + ip);
    }

    /** Returns whether this machine has an address. */
    public static boolean has(String ip) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getAllByName(ip)[0], 0));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
