package io.registry.benchmark;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the local JVM that listens on an address, through Linux's {@code /proc}. */
final class ListeningProcess {

    private static final String LISTEN = "0A";

    private ListeningProcess() {}

    /** Considers only JVMs: any other listener is likely a proxy, whose CPU time says nothing about the server. */
    static Optional<ProcessHandle> find(InetSocketAddress address) throws IOException {
        if (!address.getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        Set<String> sockets = new HashSet<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (Files.isReadable(table)) {
                sockets.addAll(sockets(Files.readAllLines(table), address));
            }
        }
        return ProcessHandle.allProcesses()
                .filter(process -> !sockets.isEmpty() && ServerProcesses.isJvm(process) && holds(process, sockets))
                .findFirst();
    }

    /** Returns the sockets of a table that listen on the address, named as the links of file descriptors are. */
    static Set<String> sockets(List<String> table, InetSocketAddress address) throws IOException {
        Set<String> sockets = new HashSet<>();
        for (String line : table) {
            // Slot, local host, local port, remote host, remote port, state, and seven fields later the inode.
            String[] fields = line.strip().split("[:\\s]+", -1);
            if (fields[5].equals(LISTEN) && Integer.parseInt(fields[2], 16) == address.getPort()) {
                InetAddress host = host(fields[1]);
                if (host.isAnyLocalAddress() || host.equals(address.getAddress())) {
                    sockets.add("socket:[" + fields[13] + "]");
                }
            }
        }
        return sockets;
    }

    private static InetAddress host(String hex) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < hex.length(); at += 8) {
            bytes.putInt(Integer.parseUnsignedInt(hex, at, at + 8, 16));
        }
        byte[] address = new byte[bytes.capacity()];
        bytes.get(0, address);
        return InetAddress.getByAddress(address);
    }

    private static boolean holds(ProcessHandle process, Set<String> sockets) {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/fd"))) {
            for (Path descriptor : descriptors) {
                if (sockets.contains(target(descriptor))) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException endedOrOfAnotherUser) {
            return false;
        }
    }

    private static String target(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (NoSuchFileException closedMeanwhile) {
            return "";
        }
    }
}
