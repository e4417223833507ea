package io.registry.benchmark;

/**
 * What the connections of an estate have carried.
 *
 * @param pushedBytes the bodies of the pushes, uncompressed
 * @param toClients all bytes on the wire in that direction
 */
record Traffic(long pushes, long pushedBytes, long toClients, long fromClients) {

    Traffic plus(Traffic other) {
        return new Traffic(
                pushes + other.pushes,
                pushedBytes + other.pushedBytes,
                toClients + other.toClients,
                fromClients + other.fromClients);
    }
}
