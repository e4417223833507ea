package io.registry.client.config;

import io.registry.client.cache.ConfigVersion;
import io.registry.client.grpc.GrpcConnection;
import io.registry.proto.payload.AwaitSubscribersRequest;
import org.jspecify.annotations.Nullable;

/**
 * What the client knows of one entry, and which answers it believes.
 *
 * <p>One server never goes back, but the next one may lag behind it. Its answer is believed if it was published later
 * than the text that the client has. Any other answer, absence included, waits until the server is trusted. It cannot be
 * ignored for good, since entries are also deleted and restored from backups.
 *
 * <p>The end of a gray release takes a client back to an earlier text. This project's server then reports the time of that
 * end, so the text counts as later. Nacos reports the text's own time, and its answer waits.
 *
 * <p>The client's own write hides the servers' answers from readers until these must include it. Listeners get only the
 * servers' answers, because the place of the write among them is unknown.
 *
 * <p><b>Threading</b>: for the client loop.
 */
final class ConfigView {

    /** How long Nacos may take to serve a write that it has acknowledged; usually it takes 0.1 s at most. */
    private static final long WRITE_LAG_MILLIS = 2_000;

    private record Write(ConfigVersion version, GrpcConnection connection, long atMillis) {

        boolean mayLag(long nowMillis) {
            return !appliesAtOnce(connection) && nowMillis - atMillis < WRITE_LAG_MILLIS;
        }
    }

    private @Nullable ConfigVersion believed;

    /** The connection that gave {@link #believed}; null for the disk copy. */
    private @Nullable GrpcConnection source;

    private @Nullable Write write;

    /** Whether the running read was sent after {@link #write} was acknowledged, and when it was sent. */
    private boolean askedAfterWrite;

    private long askedMillis;

    /** Only this project's server has that ability, and it applies a write before it answers it. */
    static boolean appliesAtOnce(GrpcConnection connection) {
        return connection.can(AwaitSubscribersRequest.ABILITY);
    }

    /** Returns the state for listeners; null if it is unknown. */
    @Nullable
    ConfigVersion believed() {
        return believed;
    }

    /** Returns the state for readers; null if it is unknown. */
    @Nullable
    ConfigVersion latest() {
        return write == null ? believed : write.version;
    }

    /** Whether the client's own write still hides the servers' answers from readers. */
    boolean hasWrite() {
        return write != null;
    }

    /** Returns the client's own write if its server may not serve it yet; else null. */
    @Nullable
    ConfigVersion unserved(long nowMillis) {
        return write != null && write.mayLag(nowMillis) ? write.version : null;
    }

    /** Takes the disk copy, unless a server has answered meanwhile. */
    void restore(ConfigVersion copy) {
        if (believed == null) {
            believed = copy;
        }
    }

    void written(ConfigVersion version, GrpcConnection connection, long nowMillis) {
        write = new Write(version, connection, nowMillis);
        askedAfterWrite = false;
    }

    void asking(long nowMillis) {
        askedAfterWrite = true;
        askedMillis = nowMillis;
    }

    /**
     * Takes an answer unless it may be outdated.
     *
     * @param trusted whether the server has had the time to catch up
     */
    void answered(GrpcConnection connection, ConfigVersion answer, boolean trusted) {
        Write own = askedAfterWrite ? write : null;
        boolean includesOwn = own != null && own.connection == connection && includes(own, answer);
        if (!trusted && !includesOwn && mayBeOutdated(connection, answer)) {
            return;
        }
        believed = answer;
        source = connection;
        if (includesOwn || own != null && own.connection != connection && trusted) {
            write = null;
        }
    }

    /** Whether an answer of the server that took a write shows that write or a later one. */
    private boolean includes(Write own, ConfigVersion answer) {
        return !own.mayLag(askedMillis) || answer.md5().equals(own.version.md5());
    }

    private boolean mayBeOutdated(GrpcConnection connection, ConfigVersion answer) {
        // The place of another server's text beside the write is unknown, and listeners must not get ahead of readers.
        if (write != null
                && write.connection != connection
                && answer.config() != null
                && !answer.md5().equals(write.version.md5())) {
            return true;
        }
        if (believed == null || connection == source) {
            return false;
        }
        if (believed.config() == null) {
            // A deletion has no time, so any text may be older.
            return true;
        }
        // An equal text may be an earlier publication of it, which other texts followed.
        return answer.md5().equals(believed.md5())
                ? answer.modifiedMillis() < believed.modifiedMillis()
                : answer.modifiedMillis() <= believed.modifiedMillis();
    }
}
