package io.registry.benchmark;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What gets a column of the table: a standalone server, or the members of a cluster. */
record Server(String name, List<Member> members, ClientSettings clients) {

    static final int GRPC_OFFSET = 1000;
    private static final int PORT_MAX = 65_535 - GRPC_OFFSET;
    private static final Pattern ADDRESS = Pattern.compile("(\\[[^\\]]+\\]|[^:\\s]+):(\\d{1,5})");

    Server(String name, List<Member> members) {
        this(name, members, ClientSettings.DEFAULTS);
    }

    /** Its host is resolved once, so calls without TLS go to the address that was checked. */
    record Member(InetAddress host, int httpPort) {

        InetSocketAddress grpc() {
            return new InetSocketAddress(host, httpPort + GRPC_OFFSET);
        }

        String authority() {
            return withPort(host.getHostAddress());
        }

        private String withPort(String name) {
            return (name.contains(":") ? "[" + name + "]" : name) + ":" + httpPort;
        }
    }

    /**
     * Parses {@code NAME=HOST:PORT[,HOST:PORT...]}.
     *
     * @throws IllegalArgumentException if it is malformed, or names a remote host that is not allowed
     */
    static Server parse(String argument, boolean allowRemote) {
        int equals = argument.lastIndexOf('=');
        if (equals < 1) {
            throw new IllegalArgumentException("server: " + argument + " (expected: NAME=HOST:PORT[,HOST:PORT...])");
        }
        String name = argument.substring(0, equals);
        List<Member> members = new ArrayList<>();
        for (String address : argument.substring(equals + 1).split(",", -1)) {
            String shown = "server " + name + ": " + address;
            Matcher parts = ADDRESS.matcher(address);
            int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
            if (port < 1 || port > PORT_MAX) {
                throw new IllegalArgumentException(
                        shown + " (expected: HOST:PORT, with a port of 1.." + PORT_MAX + ")");
            }
            Member member;
            try {
                member = new Member(InetAddress.getByName(parts.group(1)), port);
            } catch (UnknownHostException e) {
                throw new IllegalArgumentException(shown + " (expected: a known host)", e);
            }
            if (!allowRemote && !member.host().isLoopbackAddress()) {
                throw new IllegalArgumentException(
                        shown + " (expected: a loopback address; --allow-remote permits any other)");
            }
            if (members.contains(member)) {
                throw new IllegalArgumentException(shown + " (expected: each member once)");
            }
            members.add(member);
        }
        return new Server(name, List.copyOf(members));
    }

    Server calledWith(ClientSettings settings) {
        return new Server(name, members, settings);
    }

    /** With TLS it has the host as it was given, which the certificate must name. */
    String authorityOf(Member member) {
        return clients.tls() == null
                ? member.authority()
                : member.withPort(member.grpc().getHostString());
    }

    /** Takes any number, so that clients can be spread round robin. */
    Member member(int number) {
        return members.get(number % members.size());
    }

    /** Spreads clients over all members but the first, unless there is no other. */
    int otherThanFirst(int client) {
        return members.size() == 1 ? 0 : 1 + client % (members.size() - 1);
    }
}
