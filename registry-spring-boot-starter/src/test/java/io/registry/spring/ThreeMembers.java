package io.registry.spring;

import static io.registry.spring.Applications.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A cluster of processes, on loopback addresses that no other test uses. */
final class ThreeMembers implements AutoCloseable {

    private static final int PORT = 18_848;

    private final Map<String, Process> running = new LinkedHashMap<>();

    /** Starts the members, and waits until they have a leader. */
    void start(Path directory) throws IOException {
        String network = "127.77." + ThreadLocalRandom.current().nextInt(256) + ".";
        List<String> hosts = Stream.of(1, 2, 3).map(host -> network + host).toList();
        List<String> members = hosts.stream().map(host -> host + ":" + PORT).toList();
        for (String host : hosts) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx256m",
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-jar",
                            "../registry-server/target/registry-server.jar",
                            "--server.address=" + host,
                            "--server.port=" + PORT,
                            "--registry.data-dir=" + directory.resolve(host),
                            "--registry.access.mode=open",
                            "--registry.cluster.secret=a secret of the tests",
                            "--registry.cluster.members=" + String.join(",", members))
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve(host + ".log").toFile())
                    .start();
            running.put(host + ":" + PORT, process);
        }
        await("a leader", () -> !leader().isEmpty());
    }

    /** Returns the addresses of the members that run. */
    List<String> addresses() {
        return List.copyOf(running.keySet());
    }

    /** Returns the leader's address; empty if the first member knows none. */
    String leader() {
        try {
            String url = "http://" + addresses().get(0) + "/nacos/v3/admin/core/cluster/member";
            JsonNode members = JsonMapper.shared()
                    .readTree(RestClient.create().get().uri(url).retrieve().body(String.class));
            return members.path("data")
                    .valueStream()
                    .filter(member -> member.path("leader").asBoolean(false))
                    .map(member -> member.path("address").asString())
                    .findFirst()
                    .orElse("");
        } catch (RestClientException e) {
            return "";
        }
    }

    void kill(String address) {
        Objects.requireNonNull(running.remove(address))
                .destroyForcibly()
                .onExit()
                .join();
    }

    @Override
    public void close() {
        addresses().forEach(this::kill);
    }
}
