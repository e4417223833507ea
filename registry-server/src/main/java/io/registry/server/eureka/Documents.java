package io.registry.server.eureka;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.http.Response;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The encoded responses of one snapshot, which all callers with the same question and the same rights share. Together
 * they take about as much as the largest list may. A response that does not fit displaces all others, so that rare
 * questions cannot keep out the frequent ones.
 *
 * <p><b>Threading</b>: any thread. The lock lets one caller encode while the others wait for the result.
 */
final class Documents {

    /** Below the timeouts of clients. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(3);

    /** What an entry and each hidden service in its key count, beside the body. */
    private static final int ENTRY_BYTES = 512;

    private static final int HIDDEN_BYTES = 48;

    /**
     * All that a response depends on.
     *
     * @param question such as {@code apps/ORDERS}
     * @param hidden the services that the caller may not see
     */
    record Key(String question, Set<ServiceKey> hidden, Encoding encoding) {}

    /** {@code response} is null if {@code plainBytes} is beyond the limit. */
    private record Document(@Nullable Response response, long plainBytes) {}

    private final ListLimit limit;
    private final Map<Key, Document> documents = new ConcurrentHashMap<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicLong bytes = new AtomicLong();

    Documents(ListLimit limit) {
        this.limit = limit;
    }

    /** Returns the shared response; {@code content} writes it if there is none yet. */
    Response get(Key key, Consumer<BodyWriter> content) {
        Document document = documents.get(key);
        if (document == null) {
            document = encodeOnce(key, content);
        }
        limit.check(document.plainBytes());
        return Objects.requireNonNull(document.response());
    }

    long bytes() {
        return bytes.get();
    }

    private Document encodeOnce(Key key, Consumer<BodyWriter> content) {
        acquire();
        try {
            Document document = documents.get(key);
            if (document == null) {
                document = encode(key.encoding(), content);
                keep(key, document);
            }
            return document;
        } finally {
            lock.unlock();
        }
    }

    private Document encode(Encoding encoding, Consumer<BodyWriter> content) {
        try (Body body = new Body(encoding, limit.bytesMax())) {
            content.accept(encoding.writer(body));
            return new Document(body.isTooLarge() ? null : body.response(), body.plainBytes());
        }
    }

    private void keep(Key key, Document document) {
        long size = ENTRY_BYTES
                + 2L * key.question().length()
                + (long) HIDDEN_BYTES * key.hidden().size()
                + (document.response() == null ? 0 : document.response().length());
        if (bytes.get() + size > limit.bytesMax()) {
            documents.clear();
            bytes.set(0);
        }
        bytes.addAndGet(size);
        documents.put(key, document);
    }

    private void acquire() {
        try {
            if (!lock.tryLock(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new RegistryException(ErrorCode.OVERLOADED, "too many lists are in progress, try again later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(ErrorCode.NOT_READY, "server is stopping, please try again later!");
        }
    }
}
