package io.registry.server.raft.disk;

/** The sizes of the entries and files of the Raft log. */
public final class LogSizes {

    /** Limits a batch of entries and a snapshot chunk. */
    public static final int CHUNK_BYTES_MAX = 1 << 20;

    /** Holds the longest configuration text. It is no setting, because every member must accept every entry. */
    public static final int ENTRY_BYTES_MAX = (10 << 20) + (64 << 10);

    /** Room for the entry header of Ratis. */
    public static final int HEADER_BYTES = 1 << 10;

    /** A segment is deleted once a snapshot covers it. */
    public static final int SEGMENT_BYTES_MAX = 8 << 20;

    private LogSizes() {}
}
