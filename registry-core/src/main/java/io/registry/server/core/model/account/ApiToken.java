package io.registry.server.core.model.account;

/**
 * A named credential of a user. Times are epoch milliseconds, with 0 for never.
 *
 * @param id the public part of the token
 * @param name unique among the user's tokens
 * @param hash of the whole token, which is stored nowhere
 * @param creator the user who made it; empty if not known
 */
public record ApiToken(
        String id,
        String user,
        String name,
        String hash,
        boolean readOnly,
        long createdAtMillis,
        long expiresAtMillis,
        long lastUsedMillis,
        String creator) {

    public static final int NAME_MAX = 64;

    public record Use(String id, long atMillis) {}

    public boolean isExpired(long wallMillis) {
        return expiresAtMillis != 0 && wallMillis >= expiresAtMillis;
    }

    public ApiToken usedAt(long millis) {
        return new ApiToken(
                id,
                user,
                name,
                hash,
                readOnly,
                createdAtMillis,
                expiresAtMillis,
                Math.max(lastUsedMillis, millis),
                creator);
    }

    @Override
    public String toString() {
        return "ApiToken[" + id + ", " + user + ", " + name + ", ***]";
    }
}
