package io.registry.server.peer.http;

import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.registry.api.text.Hosts;
import io.registry.server.peer.PeerThread;
import java.net.InetSocketAddress;

/**
 * The destination and transport settings of outgoing requests.
 *
 * @param path includes the context path
 * @param socket the channel type that matches the thread
 * @param bodyBytesMax the response size limit
 */
record HttpTarget(
        InetSocketAddress address,
        String path,
        PeerThread thread,
        Class<? extends SocketChannel> socket,
        int bodyBytesMax) {

    /** Returns the value of the Host header. */
    String host() {
        String name = address.getHostString();
        return Hosts.bracketed(name) + ":" + address.getPort();
    }
}
