package io.registry.server.syntax;

import io.registry.server.core.model.Fault;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Ends a check that takes too long. Parsers cannot be interrupted, and need quadratic time for some texts. */
final class Deadline {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final LongSupplier nanos;
    private final long start;

    Deadline(LongSupplier nanos) {
        this.nanos = nanos;
        this.start = nanos.getAsLong();
    }

    void check() {
        if (nanos.getAsLong() - start > LIMIT.toNanos()) {
            throw Fault.CHECK_TOO_SLOW.error(
                    "content: not checked within " + LIMIT.toSeconds() + " s (expected: a shorter or simpler text)");
        }
    }

    /** Returns a reader that checks the deadline whenever a parser fills its buffer. */
    Reader reader(String text) {
        return new StringReader(text) {
            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                check();
                return super.read(buffer, offset, length);
            }
        };
    }
}
