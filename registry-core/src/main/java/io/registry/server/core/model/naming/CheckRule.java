package io.registry.server.core.model.naming;

/**
 * How the ephemeral instances of a service are checked. It is apart from the check in a {@link ClusterConfig}, which
 * imports bring along and which nobody has set with ephemeral instances in mind.
 *
 * @param check of type {@code NONE} to exempt a service from its namespace's default
 * @param port {@link #REGISTERED_PORT}, or one port for all instances
 */
public record CheckRule(HealthCheck check, int port) {

    /** Stands for the port that each instance has registered. */
    public static final int REGISTERED_PORT = 0;

    public static final CheckRule NONE = new CheckRule(HealthCheck.NONE, REGISTERED_PORT);

    /** Has no headers, since whoever registers an instance would receive them. */
    public static CheckRule http(String path, int port) {
        return new CheckRule(new HealthCheck(HealthCheck.Type.HTTP, path, "", 200), port);
    }

    public boolean probes() {
        return check.type() == HealthCheck.Type.TCP || check.type() == HealthCheck.Type.HTTP;
    }
}
