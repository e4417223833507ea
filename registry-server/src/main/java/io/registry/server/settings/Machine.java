package io.registry.server.settings;

import io.registry.api.text.SavedText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What the meaning of Nacos's variables depends on. Nothing is written through it.
 *
 * @param root where absolute paths start
 * @param interfaces the name of the network interface of each own address
 * @param resolver returns no address for an unknown name
 */
public record Machine(
        Path root, String hostName, Map<InetAddress, String> interfaces, Function<String, List<InetAddress>> resolver) {

    enum Volume {
        NONE,
        /** An {@code emptyDir} of Kubernetes, memory, or an anonymous volume of the container's runtime. */
        TEMPORARY,
        LASTING
    }

    public static Machine local() {
        Map<InetAddress, String> interfaces = new LinkedHashMap<>();
        try {
            NetworkInterface.networkInterfaces()
                    .forEach(each -> each.inetAddresses().forEach(address -> interfaces.put(address, each.getName())));
            return new Machine(Path.of("/"), InetAddress.getLocalHost().getHostName(), interfaces, Machine::resolve);
        } catch (UnknownHostException e) {
            // Such a name cannot be in a list of members either.
            return new Machine(Path.of("/"), "", interfaces, Machine::resolve);
        } catch (SocketException e) {
            throw new StartupException("the network interfaces cannot be listed: " + e.getMessage());
        }
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    Path path(String path) {
        return path.startsWith("/") ? root.resolve(path.substring(1)) : Path.of(path);
    }

    boolean has(String path) {
        return Files.exists(path(path));
    }

    /** Returns {@link SavedText#plain plain} lines, and none if there is no such file. */
    String read(String file) {
        return SavedText.plain(bytes(file));
    }

    private byte[] bytes(String file) {
        try {
            return Files.isRegularFile(path(file)) ? Files.readAllBytes(path(file)) : new byte[0];
        } catch (IOException e) {
            throw new StartupException(file + ": " + e + " (expected: a file that can be read, or none)");
        }
    }

    /** Tells what is mounted at a directory or above it, apart from the root. */
    Volume volume(String directory) {
        // The fourth field is the path within the device, the fifth the mount point.
        return new String(bytes("/proc/self/mountinfo"), StandardCharsets.UTF_8)
                .lines()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(fields -> fields.size() > 4 && (directory + "/").startsWith(fields.get(4) + "/"))
                .reduce((earlier, later) -> later)
                .map(fields -> fields.contains("tmpfs")
                                || fields.get(3).matches(".*(kubernetes\\.io~empty-dir.*|/[0-9a-f]{64}(/_data)?)")
                        ? Volume.TEMPORARY
                        : Volume.LASTING)
                .orElse(Volume.NONE);
    }
}
