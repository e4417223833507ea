package io.registry.proto.payload;

/**
 * Identifies one state of a service. Revisions are comparable only within one generation of one node.
 *
 * @param incarnation the node's generation, which increases with each start
 * @param revision increases with each change of the service
 */
public record ViewRevision(String node, long incarnation, long revision) {

    /** Returns another revision of the same node and generation. */
    public ViewRevision at(long other) {
        return new ViewRevision(node, incarnation, other);
    }
}
