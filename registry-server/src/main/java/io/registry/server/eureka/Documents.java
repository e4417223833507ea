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
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The encoded responses of one scope, which all callers with the same question and the same rights share. That of an
 * older snapshot is not served, but lends its unchanged sections to the next.
 *
 * <p><b>Threading</b>: any thread. The lock lets one caller encode while the others wait for the result.
 */
final class Documents {

    /** Below the timeouts of clients. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(3);

    /** What an entry and each hidden service in its key count, beside the body. */
    private static final int ENTRY_BYTES = 512;

    private static final int HIDDEN_BYTES = 48;

    /** An older response holds on to instances that are gone, and would save little. */
    private static final int VERSIONS_KEPT = 10;

    /**
     * All that a response depends on.
     *
     * @param question such as {@code apps/ORDERS}
     * @param hidden the services that the caller may not see
     */
    record Key(String question, Set<ServiceKey> hidden, Encoding encoding) {}

    private record Document(long version, Body.Edition edition, long size) {}

    private final ListLimit limit;
    private final LongConsumer makeRoom;
    private final Map<Key, Document> documents = new ConcurrentHashMap<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicLong bytes = new AtomicLong();

    /** {@code makeRoom} gets the size of each response before that is kept. */
    Documents(ListLimit limit, LongConsumer makeRoom) {
        this.limit = limit;
        this.makeRoom = makeRoom;
    }

    /** Returns the shared response for a snapshot's version; {@code content} writes it if there is none yet. */
    Response get(Key key, long version, Consumer<BodyWriter> content) {
        Body.Edition edition = edition(key, version, content);
        limit.check(edition.plainBytes());
        return Objects.requireNonNull(edition.response());
    }

    /** Like {@link #get}, but returns null for a response beyond the limit. */
    @Nullable
    Response getIfItFits(Key key, long version, Consumer<BodyWriter> content) {
        return edition(key, version, content).response();
    }

    private Body.Edition edition(Key key, long version, Consumer<BodyWriter> content) {
        Document document = documents.get(key);
        if (document == null || document.version() != version) {
            document = encodeOnce(key, version, content);
        }
        return document.edition();
    }

    long bytes() {
        return bytes.get();
    }

    void clear() {
        documents.keySet().forEach(this::remove);
    }

    /** Forgets the responses that are far behind a new version. */
    void age(long version) {
        documents.forEach((key, document) -> {
            if (version - document.version() > VERSIONS_KEPT) {
                remove(key);
            }
        });
    }

    private Document encodeOnce(Key key, long version, Consumer<BodyWriter> content) {
        acquire();
        try {
            Document known = documents.get(key);
            if (known != null && known.version() == version) {
                return known;
            }
            Body.Edition earlier = known == null ? Body.Edition.NONE : known.edition();
            try (Body body = new Body(key.encoding(), limit.bytesMax(), earlier)) {
                content.accept(key.encoding().writer(body));
                return keep(key, version, body.finish());
            }
        } finally {
            lock.unlock();
        }
    }

    private Document keep(Key key, long version, Body.Edition edition) {
        long size = ENTRY_BYTES
                + 2L * key.question().length()
                + (long) HIDDEN_BYTES * key.hidden().size()
                + (edition.response() == null ? 0 : edition.response().length());
        Document document = new Document(version, edition, size);
        remove(key);
        makeRoom.accept(size);
        bytes.addAndGet(size);
        documents.put(key, document);
        return document;
    }

    private void remove(Key key) {
        Document removed = documents.remove(key);
        if (removed != null) {
            bytes.addAndGet(-removed.size());
        }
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
