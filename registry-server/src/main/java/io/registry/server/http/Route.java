package io.registry.server.http;

/**
 * One endpoint of the HTTP API.
 *
 * @param method the HTTP method, in capitals
 * @param path the path below the context path, without a trailing slash. {@code {}} matches one segment, which {@link
 *     HttpCall#segment} returns; a final {@code {**}} matches one or more
 */
public record Route(String method, String path, Access access, Dialect dialect, Handler handler) {

    private static final String ANY = "{}";
    private static final String REST = "{**}";

    boolean isPattern() {
        return path.contains(ANY) || path.endsWith(REST);
    }

    boolean fits(String candidate) {
        if (path.endsWith(REST)) {
            int start = path.length() - REST.length();
            return candidate.length() > start && candidate.startsWith(path.substring(0, start));
        }
        int at = 0;
        int in = 0;
        while (at < path.length() && in < candidate.length()) {
            if (path.startsWith(ANY, at)) {
                int end = candidate.indexOf('/', in);
                in = end < 0 ? candidate.length() : end;
                at += ANY.length();
            } else if (path.charAt(at++) != candidate.charAt(in++)) {
                return false;
            }
        }
        return at == path.length() && in == candidate.length();
    }
}
