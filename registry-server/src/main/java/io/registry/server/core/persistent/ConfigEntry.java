package io.registry.server.core.persistent;

/**
 * A configuration entry. Times are epoch milliseconds.
 *
 * @param text never blank
 * @param md5 of the UTF-8 text, in lower-case hexadecimal
 * @param type the format, such as {@code yaml}
 * @param encryptedDataKey stored for clients that encrypt the text; usually empty
 * @param application the name that the writing application reported; may be empty
 * @param writeId unique for each write
 */
public record ConfigEntry(
        String text,
        String md5,
        String type,
        String encryptedDataKey,
        String application,
        long createdMillis,
        long changedMillis,
        long writeId) {

    ConfigEntry createdAt(long millis) {
        return new ConfigEntry(text, md5, type, encryptedDataKey, application, millis, changedMillis, writeId);
    }

    /** The text may hold secrets. */
    @Override
    public String toString() {
        return "ConfigEntry[" + md5 + ", ***]";
    }
}
