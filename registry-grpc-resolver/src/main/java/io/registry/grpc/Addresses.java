package io.registry.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.registry.api.model.Instance;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The distinct addresses of instances, in list order.
 *
 * @param groups one group per address
 * @param unusable the skipped instances, each with the reason
 */
record Addresses(List<EquivalentAddressGroup> groups, List<String> unusable) {

    private static final int PORT_MAX = 65_535;

    /** Converts instances to addresses. May block on DNS. */
    static Addresses of(List<Instance> instances) {
        Map<SocketAddress, EquivalentAddressGroup> groups = new LinkedHashMap<>();
        List<String> unusable = new ArrayList<>();
        for (Instance instance : instances) {
            int port = port(instance);
            if (port < 1) {
                String named = instance.metadata().get(RegistryNameResolverProvider.PORT);
                unusable.add(instance.address()
                        + (named == null ? "" : " with " + RegistryNameResolverProvider.PORT + " " + named)
                        + " (expected: 1.." + PORT_MAX + ")");
                continue;
            }
            InetSocketAddress address = new InetSocketAddress(instance.ip(), port);
            if (address.isUnresolved()) {
                unusable.add(instance.address() + ", a host that is not known");
                continue;
            }
            groups.putIfAbsent(
                    address,
                    new EquivalentAddressGroup(
                            address,
                            Attributes.newBuilder()
                                    .set(RegistryNameResolverProvider.INSTANCE, instance)
                                    .build()));
        }
        return new Addresses(List.copyOf(groups.values()), List.copyOf(unusable));
    }

    /** Returns the gRPC port, or a non-positive number if it is invalid. */
    private static int port(Instance instance) {
        String text = instance.metadata().get(RegistryNameResolverProvider.PORT);
        try {
            int port = text == null ? instance.port() : Integer.parseInt(text.strip());
            return port <= PORT_MAX ? port : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
