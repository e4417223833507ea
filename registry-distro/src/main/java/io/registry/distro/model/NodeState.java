package io.registry.distro.model;

/** The startup state that a node reports. */
public enum NodeState {
    /** Loading from peers. The node answers no queries and takes no heartbeat clients. */
    LOADING,
    /** Loading has finished. */
    READY,
    /** The replica is authoritative: the node has run for a full owner lease, or loaded from a settled peer. */
    SETTLED;

    public boolean isReady() {
        return this != LOADING;
    }
}
