package io.registry.server.testkit.nacos;

import io.grpc.ServerCall;
import io.registry.server.testkit.Envelope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** A connection that has sent its setup. */
final class Client {

    /** The clusters that it asked for, by service. */
    final Map<Service, String> subscriptions = new HashMap<>();

    /** The size of each publication as Nacos replicates it. */
    final Map<Service, Long> bytes = new HashMap<>();

    /** The services in which the other nodes have missed a change. */
    final Set<Service> unreplicated = new HashSet<>();

    final String app;
    final String ip;
    final String agent;

    private final ServerCall<byte[], byte[]> stream;
    private int pushes;
    private boolean orphan;

    Client(ServerCall<byte[], byte[]> stream, String app, String ip, String agent) {
        this.app = app;
        this.ip = ip;
        this.agent = agent;
        this.stream = stream;
    }

    void push(String type, ObjectNode body) {
        body.put("requestId", String.valueOf(++pushes)).putObject("headers");
        stream.sendMessage(Envelope.of(type, Map.of(), "", body.toString()).encoded());
    }

    /** Marks that its node was killed. */
    void orphan() {
        orphan = true;
    }

    boolean isOrphan() {
        return orphan;
    }
}
