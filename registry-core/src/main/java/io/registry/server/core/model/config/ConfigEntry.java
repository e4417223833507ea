package io.registry.server.core.model.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A configuration entry. Times are epoch milliseconds.
 *
 * @param content the text, never blank
 * @param md5 of the UTF-8 text, in lower-case hexadecimal
 * @param type the format, such as {@code yaml}
 * @param encryptedDataKey stored for clients that encrypt the text; usually empty
 * @param application the name that the writing application reported; may be empty
 * @param writeId unique for each write
 * @param description may be empty
 * @param id never negative, and the same after an update
 */
public record ConfigEntry(
        ChunkedText content,
        String md5,
        String type,
        String encryptedDataKey,
        String application,
        long createdMillis,
        long changedMillis,
        long writeId,
        String description,
        List<String> tags,
        long id) {

    public ConfigEntry {
        tags = List.copyOf(tags);
    }

    public ConfigEntry(
            String text,
            String md5,
            String type,
            String encryptedDataKey,
            String application,
            long createdMillis,
            long changedMillis,
            long writeId,
            String description,
            List<String> tags,
            long id) {
        this(
                new ChunkedText(text),
                md5,
                type,
                encryptedDataKey,
                application,
                createdMillis,
                changedMillis,
                writeId,
                description,
                tags,
                id);
    }

    /** An entry without a description or tags, whose id comes from its write. */
    public ConfigEntry(
            String text,
            String md5,
            String type,
            String encryptedDataKey,
            String application,
            long createdMillis,
            long changedMillis,
            long writeId) {
        this(
                text,
                md5,
                type,
                encryptedDataKey,
                application,
                createdMillis,
                changedMillis,
                writeId,
                "",
                List.of(),
                idOf(writeId));
    }

    /** Returns the text. Each call copies a long one, so check the length of {@link #content} before collecting many. */
    public String text() {
        return content.join();
    }

    /** Returns the id of the entry that a write creates. */
    public static long idOf(long writeId) {
        return writeId & Long.MAX_VALUE;
    }

    /** Returns whether it has only the fields of the first stored format. */
    private boolean isPlain() {
        return description.isEmpty() && tags.isEmpty() && id == idOf(writeId);
    }

    /** Compares all but times and ids. */
    public boolean hasContentOf(ConfigEntry other) {
        return content.equals(other.content)
                && type.equals(other.type)
                && encryptedDataKey.equals(other.encryptedDataKey)
                && application.equals(other.application)
                && description.equals(other.description)
                && tags.equals(other.tags);
    }

    /** Returns this content as a write stores it in place of {@code before}. */
    public ConfigEntry written(@Nullable ConfigEntry before, long atMillis, long write) {
        return new ConfigEntry(
                content,
                md5,
                type,
                encryptedDataKey,
                application,
                before == null ? atMillis : before.createdMillis,
                atMillis,
                write,
                description,
                tags,
                before == null ? id : before.id);
    }

    /** Returns this content as the change of a version stored it. */
    public ConfigEntry writtenBy(ConfigVersion version) {
        return written(version.entry(), version.atMillis(), writeId);
    }

    /** Returns an equal entry, whose text shares memory with that of the other as far as they are alike. */
    public ConfigEntry sharingText(@Nullable ConfigEntry other) {
        return other == null
                ? this
                : new ConfigEntry(
                        other.content.edited(text()),
                        md5,
                        type,
                        encryptedDataKey,
                        application,
                        createdMillis,
                        changedMillis,
                        writeId,
                        description,
                        tags,
                        id);
    }

    /** Returns this entry in place of another. A plain one cannot name a description or tags, so they stay. */
    public ConfigEntry replacing(ConfigEntry before) {
        ConfigEntry labelled = isPlain() ? before : this;
        return new ConfigEntry(
                content,
                md5,
                type,
                encryptedDataKey,
                application,
                before.createdMillis,
                changedMillis,
                writeId,
                labelled.description,
                labelled.tags,
                id);
    }

    /** The text may hold secrets. */
    @Override
    public String toString() {
        return "ConfigEntry[" + md5 + ", ***]";
    }
}
