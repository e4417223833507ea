package io.registry.server.api.config.entries;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.config.EncodedTexts;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.http.Response;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits how much text is encoded for responses at once. That takes several times a text's size, and the budget for
 * responses counts only the result. Clients that read the same text share that result.
 *
 * <p><b>Threading</b>: thread-safe; blocks a Tomcat thread until its turn.
 */
public final class LongTexts {

    /** The number of threads bounds the memory for texts up to this length. */
    private static final int SHORT_CHARS_MAX = 16 << 10;

    private static final int WAIT_SECONDS = 10;

    private final int charsMax;
    private final Semaphore room;
    private final EncodedTexts<Response> cache;

    public LongTexts(int charsMax, long cacheBytes) {
        this.charsMax = charsMax;
        this.room = new Semaphore(charsMax, true);
        this.cache = new EncodedTexts<>(cacheBytes, Response::length);
    }

    /** Returns the response that all clients get for a text in one form, and builds it if need be. */
    Response share(ConfigKey key, ConfigTexts.Served served, Enum<?> form, Supplier<Response> response) {
        return encode(served.entry().content().length(), () -> cache.get(key, served, form, response));
    }

    /** Builds a response with so many characters of text. One beyond the limit is built alone. */
    public <T> T encode(long chars, Supplier<T> response) {
        if (chars <= SHORT_CHARS_MAX) {
            return response.get();
        }
        int weight = (int) Math.min(chars, charsMax);
        awaitTurn(weight);
        try {
            return response.get();
        } finally {
            room.release(weight);
        }
    }

    private void awaitTurn(int weight) {
        try {
            if (!room.tryAcquire(weight, WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new RegistryException(
                        ErrorCode.OVERLOADED, "too many long texts are being read, try again later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.NOT_READY, "server is stopping, please try again later!");
        }
    }
}
