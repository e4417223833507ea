/**
 * Copies ephemeral instances to and from another registry that speaks Nacos's protocols. Every member that has the
 * settings does the whole work, so there is no election and no handover; those that export only spread their
 * connections over the other side's servers. A copy is known by its instance id, and is never copied again.
 *
 * <p>It runs on the client library's event loop. {@code ServiceImport}, {@code ServiceExport} and {@code Overlap}
 * decide, without threads or sockets; {@code ServiceMirror} and {@code NamespaceMirror} carry that out between a
 * {@code Local} and a {@code Remote}. {@code ImportOperator} keeps a member's imports in a record of the kind of a
 * connection, so every version replicates and stores them, and the rules for orphans cover that member's death.
 * {@code MirrorIds} tells copies and those records by their ids. {@code Spread} keeps the members' connections on
 * different servers.
 *
 * <p>Without an election, copying never stops for one, and Nacos lists identical copies once; in exchange, each member
 * adds its share of traffic and records. The id marks a copy because an operator at Nacos can overwrite metadata, but
 * not the id.
 */
@NullMarked
package io.registry.server.mirror.sync;

import org.jspecify.annotations.NullMarked;
