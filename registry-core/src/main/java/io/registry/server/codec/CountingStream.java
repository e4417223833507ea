package io.registry.server.codec;

import java.io.OutputStream;

/** Counts the bytes that are written, and discards them. */
public final class CountingStream extends OutputStream {

    private long count;

    @Override
    public void write(int one) {
        count++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        count += length;
    }

    public long count() {
        return count;
    }
}
