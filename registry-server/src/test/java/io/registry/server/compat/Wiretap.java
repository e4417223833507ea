package io.registry.server.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.network.VirtualHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Records all traffic through a switch with tcpdump, except that of SSH. */
final class Wiretap {

    private static final String FIRST_BYTE = "tcp[(tcp[12] & 0xf0) >> 2]";
    private static final String TLS_HANDSHAKE = "22";

    /** From the SYN packets, tcpdump learns to number the bytes of each connection from 1. */
    private static final String SYN = "tcp[tcpflags] & tcp-syn != 0";

    private static final Pattern OPENING = Pattern.compile("> [\\d.]+\\.(\\d{4}): .* seq 1:");

    private final VirtualHost network;
    private final String file;

    Wiretap(VirtualHost network, String name) {
        this.network = network;
        this.file = name + ".pcap";
        network.run("tcpdump -n -i switch -B 131072 -U -Z root -w %1$s/%2$s not port 22 2> %2$s.log & tap=$!"
                .formatted(VirtualHost.EXCHANGE, file));
        Await.until(
                "tcpdump listens",
                Duration.ofMinutes(1),
                () -> network.attempt("grep listening " + file + ".log").succeeded());
    }

    /** Ends the recording, which must be complete. */
    void stop() {
        assertThat(network.run("kill $tap; wait $tap; cat " + file + ".log").lines())
                .contains("0 packets dropped by kernel");
    }

    /** Returns the names whose secret is in the traffic, as it is or in a header for basic authentication. */
    Set<String> exposed(Map<String, String> secrets) {
        String traffic = traffic();
        Set<String> exposed = new TreeSet<>();
        secrets.forEach((name, secret) -> {
            String basic = Base64.getEncoder().encodeToString((name + ":" + secret).getBytes(ISO_8859_1));
            if (traffic.contains(secret) || traffic.contains(basic)) {
                exposed.add(name);
            }
        });
        return exposed;
    }

    /** Returns the servers' ports to which a connection began with a handshake of TLS. */
    List<Integer> portsWithTls() {
        return ports(FIRST_BYTE + " == " + TLS_HANDSHAKE);
    }

    /** Returns the servers' ports to which a connection began with anything else. */
    List<Integer> portsWithoutTls() {
        return ports(FIRST_BYTE + " != " + TLS_HANDSHAKE);
    }

    private List<Integer> ports(String condition) {
        String packets = network.run(
                "tcpdump -n -Z root -r %s/%s '%s or %s'".formatted(VirtualHost.EXCHANGE, file, SYN, condition));
        return OPENING.matcher(packets)
                .results()
                .map(opening -> Integer.valueOf(opening.group(1)))
                .distinct()
                .sorted()
                .toList();
    }

    private String traffic() {
        try {
            return Files.readString(network.exchange().resolve(file), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
