package io.registry.server.api.admin;

/**
 * This node's entry in the member list.
 *
 * @param port the HTTP port
 * @param startedMillis the start time, in epoch milliseconds
 */
public record NodeInfo(String ip, int port, int raftPort, long startedMillis) {

    /** The Nacos version to report. Callers use it to choose protocol features. */
    static final String PROTOCOL_VERSION = "2.5.1";

    /** Returns {@code ip:port}. */
    public String address() {
        return ip + ":" + port;
    }
}
