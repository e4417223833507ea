package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.proto.envelope.Envelope;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Numbered configuration entries of 4 KB, which all get the same content, version after version. */
final class ConfigEntries {

    private static final int BYTES = 4096;

    private final Target target;
    private final String kind;
    private final int count;
    private int version;
    private String content = "";
    private Needle inResponse = new Needle("\"content\":\"\"");

    ConfigEntries(Target target, String kind, int count) {
        this.target = target;
        this.kind = kind;
        this.count = count;
    }

    /** Changes what is published and expected from now on. No call may be in flight. */
    void nextVersion() {
        String line = "version=" + ++version + " ";
        content = line.repeat(BYTES / line.length() + 1).substring(0, BYTES - 1) + ".";
        inResponse = new Needle("\"content\":\"" + content + "\"");
    }

    CompletableFuture<?> publish(Connection connection, int entry) {
        return connection.call(ConfigRequests.publish(name(entry), content, ""));
    }

    CompletableFuture<?> query(Connection connection, int entry) {
        return connection.call(ConfigRequests.query(name(entry))).thenAccept(response -> {
            if (!inResponse.isIn(response)) {
                throw new BenchmarkException(wrong(entry));
            }
        });
    }

    /** Tells the server that the client has the current version. */
    CompletableFuture<?> listen(Connection connection, int entry) {
        try {
            byte[] md5 = MessageDigest.getInstance("MD5").digest(content.getBytes(UTF_8));
            return connection.call(
                    ConfigRequests.listen(name(entry), HexFormat.of().formatHex(md5), true));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM lacks MD5", e);
        }
    }

    /** Waits until each connection reads the current version. Until then, Nacos may also respond with an error. */
    void untilServed(Clients clients, List<Connection> asking, int entry) throws InterruptedException {
        for (Connection connection : asking) {
            clients.until(() -> {
                Envelope response = clients.await(connection.exchange(ConfigRequests.query(name(entry))));
                return inResponse.isIn(response) ? Optional.empty() : Optional.of(wrong(entry));
            });
        }
    }

    /** Uses a new connection, since the scenario's may have failed. */
    void remove() throws InterruptedException {
        if (version > 0) {
            try (Clients clients = new Clients(target, "config")) {
                Connection connection = clients.connect(1).get(0);
                clients.run(count, Clients.IN_FLIGHT, i -> connection.call(ConfigRequests.remove(name(i))));
            }
        }
    }

    private String wrong(int entry) {
        return "a query of " + name(entry).dataId() + " does not return the content that was published last";
    }

    private ConfigRequests.Entry name(int entry) {
        return new ConfigRequests.Entry(target.prefix() + kind + entry, Requests.GROUP);
    }
}
