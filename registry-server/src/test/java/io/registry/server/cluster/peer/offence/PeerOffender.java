package io.registry.server.cluster.peer.offence;

/** Is named by the core. */
public final class PeerOffender {}
