package io.registry.server.net.ip;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Immutable names of IP networks. An address has the name of the longest prefix that contains it. */
public final class NetworkNames {

    private record Prefix(int addressBytes, int bits, BitSet value) {

        static Prefix of(byte[] address, int bits) {
            byte[] masked = Arrays.copyOf(address, (bits + 7) / 8);
            if (bits % 8 != 0) {
                masked[masked.length - 1] &= (byte) (0xff << (8 - bits % 8));
            }
            return new Prefix(address.length, bits, BitSet.valueOf(masked));
        }

        static Prefix of(String cidr) {
            IpNetworks.Network network = IpNetworks.network(cidr);
            return of(network.address().getAddress(), network.bits());
        }
    }

    private final Map<Prefix, String> names = new HashMap<>();

    /** The lengths in use, longest first. */
    private final SortedSet<Integer> lengths = new TreeSet<>(Comparator.reverseOrder());

    /**
     * Indexes networks. Of two names for one network, the first counts.
     *
     * @param networks by name, spelled as for {@link IpNetworks#of}
     * @throws IllegalArgumentException if one is malformed
     */
    public NetworkNames(Map<String, List<String>> networks) {
        networks.forEach((name, cidrs) -> cidrs.forEach(cidr -> names.putIfAbsent(Prefix.of(cidr), name)));
        names.keySet().forEach(prefix -> lengths.add(prefix.bits()));
    }

    /** Returns the name of exactly this network, however it is spelled, or null. */
    public @Nullable String ofNetwork(String cidr) {
        return names.get(Prefix.of(cidr));
    }

    /** Returns null if the text is no IP address, or in no network. */
    public @Nullable String ofAddress(String text) {
        List<String> all = allOfAddress(text);
        return all.isEmpty() ? null : all.get(0);
    }

    /** Returns the names of all networks that contain an address, with the longest prefix first. */
    public List<String> allOfAddress(String text) {
        InetAddress address = names.isEmpty() ? null : IpAddresses.literal(text);
        if (address == null) {
            return List.of();
        }
        List<String> found = new ArrayList<>();
        byte[] bytes = address.getAddress();
        for (int bits : lengths) {
            String name = bits > bytes.length * 8 ? null : names.get(Prefix.of(bytes, bits));
            if (name != null) {
                found.add(name);
            }
        }
        return found;
    }
}
