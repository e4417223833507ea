package io.registry.distro.model;

/** How a client keeps its record alive. */
public enum ClientKind {
    /** A gRPC connection with all its publications. The node that holds the connection always owns the record. */
    CONNECTION,
    /** One instance of one service that sends heartbeats. Ownership moves to the node that receives them. */
    BEAT
}
