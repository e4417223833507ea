package io.registry.client.config;

import io.registry.api.model.Config;
import io.registry.client.cache.ConfigVersion;
import io.registry.client.grpc.GrpcConnection;
import io.registry.client.redo.Failures;
import io.registry.client.redo.SingleRequests;
import io.registry.proto.codec.ConfigAnswers;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.ConfigRequest.Entry;
import io.registry.proto.payload.ServerAnswer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Publishes and removes entries. Each write is sent once.
 *
 * <p><b>Threading</b>: for the client loop.
 */
public final class ConfigWrites {

    /** The expected MD5 of an unconditional write. */
    public static final String ANY = "";

    /** An expected MD5 that no text has, so that the write can only create the entry. */
    public static final String ABSENT = "0";

    /**
     * What a server shows of an entry.
     *
     * @param md5 empty if the entry is being modified
     * @param exactOn the connection, if its server shows each write that it has judged; else null
     */
    public record Shown(
            boolean exists,
            String md5,
            long modifiedMillis,
            @Nullable GrpcConnection exactOn) {}

    private final SingleRequests requests;
    private final ConfigEntries entries;

    public ConfigWrites(SingleRequests requests, ConfigEntries entries) {
        this.requests = requests;
        this.entries = entries;
    }

    /** Publishes a text; the result is false if the entry exists with another MD5 than {@code replaces}. */
    public CompletableFuture<Boolean> publish(Entry key, Config config, String replaces) {
        ConfigRequest request = new ConfigRequest.Publish(key, config.text(), replaces, Map.of("type", config.type()));
        return requests.send(request, key, response -> {
            if (!replaces.equals(ANY) && ConfigAnswers.isConflict(response.ack())) {
                return false;
            }
            response.check();
            entries.written(key, new ConfigVersion(config, 0), response.connection());
            return true;
        });
    }

    public CompletableFuture<Void> remove(Entry key) {
        return requests.send(new ConfigRequest.Remove(key, ""), key, response -> {
            response.check();
            entries.written(key, ConfigVersion.ABSENT, response.connection());
            return null;
        });
    }

    /** Asks a server about an entry, unless it may not show the client's own write yet. No copy answers. */
    public CompletableFuture<Shown> shown(Entry key) {
        ConfigVersion own = entries.unserved(key);
        if (own != null) {
            return CompletableFuture.completedFuture(new Shown(own.config() != null, own.md5(), 0, null));
        }
        ConfigRequest request = new ConfigRequest.Query(key, "");
        return requests.send(request, request, response -> {
            try {
                ServerAnswer.Config answer = ServerDecoder.config(response.envelope());
                if (!answer.isAbsent() && !answer.isBeingModified()) {
                    response.check();
                }
                GrpcConnection exactOn = ConfigView.appliesAtOnce(response.connection()) ? response.connection() : null;
                return new Shown(!answer.isAbsent(), answer.md5(), answer.modifiedMillis(), exactOn);
            } catch (MalformedBodyException e) {
                throw Failures.malformed(e);
            }
        });
    }
}
