package io.registry.client;

import io.registry.client.server.ServerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the address at which other hosts can reach this machine. */
public final class LocalAddress {

    private static final String LOOPBACK = "127.0.0.1";

    /** The names that container engines and hypervisors give to networks that only this host can reach. */
    private static final Pattern BRIDGE =
            Pattern.compile("(docker|podman|cni|virbr|lx[cd]br|vmnet|vboxnet).*|br-\\p{XDigit}{12}");

    record Candidate(String network, int index, InetAddress address) {}

    private LocalAddress() {}

    /**
     * Returns the first IPv4 address of an active non-loopback interface, else the first such IPv6 address, else
     * 127.0.0.1. Interfaces count in the order of their index, and the bridges of containers only if there is no other.
     */
    public static String find() {
        return first(ofNetworks());
    }

    /**
     * Returns the source address of the route to the registry, or {@link #find} if the registry is local. May block on
     * DNS; sends nothing to the servers.
     *
     * @param servers the registry's addresses as configured for a client; empty if unknown
     * @return null if the registry is remote and this machine has only a loopback address
     */
    public static @Nullable String towards(String servers) {
        return towards(servers, LocalAddress::source, ofNetworks());
    }

    static @Nullable String towards(
            String servers, Function<ServerAddress, @Nullable InetAddress> source, List<InetAddress> own) {
        boolean here = servers.isBlank();
        for (String server : ServerAddress.split(servers)) {
            InetAddress from = source.apply(ServerAddress.parse(server));
            if (from != null && isForOthers(from)) {
                return text(from);
            }
            here |= from != null && from.isLoopbackAddress();
        }
        return here || !own.isEmpty() ? first(own) : null;
    }

    static String first(List<InetAddress> own) {
        return own.stream()
                .filter(Inet4Address.class::isInstance)
                .findFirst()
                .or(() -> own.stream().findFirst())
                .map(LocalAddress::text)
                .orElse(LOOPBACK);
    }

    /** Takes the first of the server's addresses that has a route. */
    private static @Nullable InetAddress source(ServerAddress server) {
        try {
            return Stream.of(InetAddress.getAllByName(server.host()))
                    .map(address -> source(new InetSocketAddress(address, server.port())))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** Connecting a datagram socket selects a route without sending anything. */
    private static @Nullable InetAddress source(InetSocketAddress server) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(server);
            return socket.getLocalAddress();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            // No route.
            return null;
        }
    }

    private static List<InetAddress> ofNetworks() {
        List<Candidate> found = new ArrayList<>();
        try {
            for (NetworkInterface network : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                if (network.isUp() && !network.isLoopback()) {
                    Collections.list(network.getInetAddresses()).stream()
                            .filter(LocalAddress::isForOthers)
                            .forEach(each -> found.add(new Candidate(network.getName(), network.getIndex(), each)));
                }
            }
        } catch (SocketException e) {
            // Use the addresses found so far.
        }
        return inOrder(found);
    }

    /** The JDK lists the newest interface first, and a bridge has the same address on every host. */
    static List<InetAddress> inOrder(List<Candidate> found) {
        List<Candidate> own = found.stream()
                .filter(each -> !BRIDGE.matcher(each.network()).matches())
                .toList();
        return (own.isEmpty() ? found : own)
                .stream()
                        .sorted(Comparator.comparingInt(Candidate::index))
                        .map(Candidate::address)
                        .toList();
    }

    private static boolean isForOthers(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !address.isAnyLocalAddress();
    }

    /** Strips the IPv6 scope id, which has no meaning on other hosts. */
    public static String text(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }
}
