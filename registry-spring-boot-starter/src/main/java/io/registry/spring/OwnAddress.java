package io.registry.spring;

import io.registry.api.error.RegistryException;
import io.registry.api.text.Hosts;
import io.registry.client.LocalAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.ClassUtils;

/** Chooses the address to register if none is configured. May block on DNS. */
final class OwnAddress {

    private static final Logger log = LoggerFactory.getLogger(OwnAddress.class);

    private OwnAddress() {}

    /**
     * Returns the address on which the application listens, else the one that reaches the registry. An IPv6
     * address is in brackets, because Spring Cloud Alibaba's consumers put it into URIs as it is.
     *
     * @param listening null or the wildcard if the application listens on all addresses
     * @param servers the registry's addresses as configured for a client
     */
    static String choose(@Nullable InetAddress listening, String servers) {
        InetAddress bound = listening == null || listening.isAnyLocalAddress() ? null : listening;
        if (bound != null && suits(bound, servers)) {
            return text(bound);
        }
        String found = LocalAddress.towards(servers);
        if (found == null) {
            throw new IllegalStateException(
                    "registry.registration.ip: nothing (expected: the address at which others reach"
                            + " this application; this machine has only that of its loopback, and the registry is at "
                            + servers
                            + ")");
        }
        if (bound != null) {
            log.warn(
                    "the application listens on loopback but the registry is remote; consumers need a proxy at the registered"
                            + " address, or set registry.registration.ip: address={}",
                    found);
        }
        return Hosts.bracketed(found);
    }

    /** Returns what will be registered, before a server listens. Nothing means the client's own default. */
    static Optional<String> foresee(Binder settings, String servers) {
        String registered = settings.bind("registry.registration.ip", String.class)
                .orElse("")
                .strip();
        if (!registered.isEmpty()) {
            return Optional.of(registered);
        }
        try {
            InetAddress bound = settings.bind(
                            hasWebServer(settings) ? "server.address" : "spring.grpc.server.address", InetAddress.class)
                    .orElse(null);
            if (bound != null && !bound.isAnyLocalAddress() && suits(bound, servers)) {
                return Optional.of(LocalAddress.text(bound));
            }
            // With one network there is no choice, and a start need not wait for DNS.
            boolean several = NetworkInterface.networkInterfaces()
                            .filter(network -> network.inetAddresses().anyMatch(each -> !each.isLoopbackAddress()))
                            .count()
                    > 1;
            return Optional.ofNullable(several ? LocalAddress.towards(servers) : null);
        } catch (BindException | RegistryException | SocketException e) {
            log.debug("cannot foresee the address; the server or the client reports a bad setting", e);
            return Optional.empty();
        }
    }

    private static boolean hasWebServer(Binder settings) {
        return !settings.bind("spring.main.web-application-type", String.class)
                        .orElse("")
                        .equalsIgnoreCase("none")
                && (ClassUtils.isPresent("jakarta.servlet.Servlet", null)
                        || ClassUtils.isPresent("org.springframework.web.reactive.DispatcherHandler", null));
    }

    static String text(InetAddress address) {
        return Hosts.bracketed(LocalAddress.text(address));
    }

    /** Consumers of a remote registry would call themselves at a loopback address. */
    static boolean suits(InetAddress bound, String servers) {
        return !bound.isLoopbackAddress()
                || Arrays.stream(servers.split("[,;]", -1))
                        .filter(server -> !server.isBlank())
                        .allMatch(OwnAddress::isThisMachine);
    }

    private static boolean isThisMachine(String server) {
        String host = server.strip().replaceFirst("^\\w+://", "").replaceFirst("(:\\d+)?/*$", "");
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException e) {
            log.debug("cannot resolve a server, assuming that it is remote: server={}", server, e);
            return false;
        }
    }
}
