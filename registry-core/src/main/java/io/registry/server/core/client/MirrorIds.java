package io.registry.server.core.client;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;

/**
 * The ids that mark the work of a mirror. A <i>copy</i> is an instance that is registered in another registry, whichever
 * side's mirror brought it. The mark is in its id, because operators may replace metadata.
 *
 * <p>A member keeps its imports in records of the kind of a connection, which every version replicates and stores. Their
 * client ids have the form of {@link ConnectionIds}, with {@code mirror} as the address.
 */
public final class MirrorIds {

    /** The application name of a mirror's connections. */
    public static final String APPLICATION = "registry-mirror";

    private static final String COPY = "mirror:";
    private static final String ADDRESS = "_mirror_";

    private MirrorIds() {}

    public static boolean isCopy(Instance instance) {
        return instance.id().startsWith(COPY);
    }

    /** Returns the id of an instance's copy. */
    public static String ofCopy(Instance original, ServiceKey service) {
        return COPY + original.shownId(service.groupedName());
    }

    /**
     * Returns the id of the record in which one run of a member keeps its imports.
     *
     * @param number counts the records of this run, since the id of one that has ended is never used again
     * @param source letters and digits; equal on the members that import the same
     */
    public static ClientId ofImports(NodeId member, long incarnation, long number, String source) {
        return new ClientId(member.value() + "." + incarnation + "." + number + ADDRESS + source);
    }

    /** Returns whether a client id is that of a member's imports. */
    public static boolean isImports(ClientId client) {
        return client.value().contains(ADDRESS) && !HeartbeatIds.isBeat(client);
    }

    /** Returns whether a client id is that of one member's imports from a source. */
    public static boolean isImports(ClientId client, String source, NodeId member) {
        return client.value().startsWith(member.value() + ".") && isImports(client, source);
    }

    /** Returns whether a client id is that of any member's imports from a source. */
    public static boolean isImports(ClientId client, String source) {
        return client.value().endsWith(ADDRESS + source) && !HeartbeatIds.isBeat(client);
    }
}
