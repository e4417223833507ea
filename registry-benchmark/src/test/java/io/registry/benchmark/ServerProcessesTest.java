package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ServerProcessesTest {

    private final List<String> notes = new ArrayList<>();

    @Test
    void theJvmAtTheGrpcPortIsFound() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getAllByName("127.0.0.1")[0])) {
            ServerProcesses processes = find("127.0.0.1", socket);

            assertThat(processes.pids()).containsExactly(ProcessHandle.current().pid());
            assertThat(processes.cpuSeconds()).isPositive();
            assertThat(processes.compilerSeconds()).isPositive().isLessThan(processes.cpuSeconds());
            assertThat(processes.residentBytes()).isPositive();
            assertThat(notes).isEmpty();
        }
    }

    @Test
    void withoutAProcessThereAreNoFiguresButAReason() throws IOException, InterruptedException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getAllByName("127.0.0.1")[0])) {
            ServerProcesses processes = find("127.0.0.2", socket);

            assertThat(processes.cpuSeconds()).isNaN();
            assertThat(processes.residentBytes()).isNaN();
            assertThat(processes.dirtiedBytes()).isNaN();
            assertThat(processes.machineWrittenBytes()).isNaN();
            assertThat(processes.liveHeapBytes(Duration.ofSeconds(1))).isNaN();
            assertThat(notes).singleElement().asString().contains("no local JVM was found", "--pids");
        }
    }

    private ServerProcesses find(String host, ServerSocket grpc) throws IOException {
        return ServerProcesses.find(Server.parse("a=" + host + ":" + (grpc.getLocalPort() - 1000), false), notes::add);
    }
}
