package io.registry.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.registry.api.model.Instance;
import io.registry.api.text.FrameworkKeys;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The distinct addresses of instances, in list order.
 *
 * @param groups one group per address
 * @param unusable the skipped instances, each with the reason
 * @param hosts the host names among the instances, each with its address if it has one
 */
record Addresses(List<EquivalentAddressGroup> groups, List<String> unusable, Map<String, Optional<InetAddress>> hosts) {

    static final Addresses NONE = new Addresses(List.of(), List.of(), Map.of());

    private static final int PORT_MAX = 65_535;

    /** The first one that an instance has counts. The last is that of grpc-spring's early versions. */
    private static final List<String> PORT_KEYS =
            List.of(RegistryNameResolverProvider.PORT, FrameworkKeys.GRPC_SPRING_PORT, "gRPC.port");

    /**
     * Converts instances to addresses. May block on DNS.
     *
     * @param before supplies the address of a host whose lookup fails, so that a DNS outage ends no connection
     */
    static Addresses of(List<Instance> instances, Addresses before) {
        Map<String, Optional<InetAddress>> hosts = new HashMap<>();
        Map<SocketAddress, EquivalentAddressGroup> groups = new LinkedHashMap<>();
        List<String> unusable = new ArrayList<>();
        for (Instance instance : instances) {
            String key = PORT_KEYS.stream()
                    .filter(instance.metadata()::containsKey)
                    .findFirst()
                    .orElse(RegistryNameResolverProvider.PORT);
            String named = instance.metadata().get(key);
            int port = port(instance, named);
            if (port < 1) {
                unusable.add(instance.address()
                        + (named == null ? "" : " with " + key + " " + named)
                        + " (expected: 1.." + PORT_MAX + ")");
                continue;
            }
            Optional<InetAddress> found = before.lookUp(instance.ip());
            if (found.filter(Addresses::isLiteral).isEmpty()) {
                hosts.put(instance.ip(), found);
            }
            if (found.isEmpty()) {
                unusable.add(instance.address() + ", a host that is not known");
                continue;
            }
            InetSocketAddress address = new InetSocketAddress(found.get(), port);
            groups.putIfAbsent(
                    address,
                    new EquivalentAddressGroup(
                            address,
                            Attributes.newBuilder()
                                    .set(RegistryNameResolverProvider.INSTANCE, instance)
                                    .build()));
        }
        return new Addresses(List.copyOf(groups.values()), List.copyOf(unusable), Map.copyOf(hosts));
    }

    boolean hasUnknownHost() {
        return hosts.containsValue(Optional.empty());
    }

    private Optional<InetAddress> lookUp(String host) {
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return hosts.getOrDefault(host, Optional.empty());
        }
    }

    /** Unlike {@code getHostName}, {@code toString} makes no reverse lookup. */
    private static boolean isLiteral(InetAddress address) {
        return address.toString().startsWith("/");
    }

    /** Returns the gRPC port, or a non-positive number if it is invalid. */
    private static int port(Instance instance, @Nullable String text) {
        try {
            int port = text == null ? instance.port() : Integer.parseInt(text.strip());
            return port <= PORT_MAX ? port : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
