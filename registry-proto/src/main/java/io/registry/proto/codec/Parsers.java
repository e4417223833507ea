package io.registry.proto.codec;

import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Opens JSON parsers. Jackson's factory keeps up to 6,000 of the property names that it has read, however long, and a
 * parser that meets a new name copies them all. Senders choose those names, so the factory is replaced regularly.
 * Without the table, Jackson would use its slower parser, which accepts malformed UTF-8.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class Parsers {

    private static final int BYTES_PER_FACTORY = 1 << 20;

    private final AtomicLong bytes = new AtomicLong();
    private volatile JsonFactory factory;

    Parsers(JsonFactory factory) {
        this.factory = factory;
    }

    JsonParser open(byte[] text, int offset, int length) {
        JsonFactory current = factory;
        if (bytes.addAndGet(length) > BYTES_PER_FACTORY) {
            bytes.set(0);
            factory = current.copy();
        }
        return current.createParser(ObjectReadContext.empty(), text, offset, length);
    }
}
