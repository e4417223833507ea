package io.registry.server.http;

import java.util.List;
import java.util.function.Function;

/**
 * One endpoint of the HTTP API.
 *
 * @param method the HTTP method, in capitals
 * @param path the path below the context path, without a trailing slash. {@code {name}} matches one segment, which
 *     {@link HttpCall#variable} returns; a final {@code {**}} matches one or more
 * @param dialect that of the mount, unless Nacos deviates on this route
 * @param watch whether a change stream may follow it
 * @param usualCost applies unless the operation has its own
 */
public record Route(
        String method,
        String path,
        Access access,
        Mount mount,
        Dialect dialect,
        Operation operation,
        Watch watch,
        Cost usualCost) {

    private static final String REST = "{**}";

    public Handler handler() {
        return operation.handler();
    }

    public Cost cost(HttpCall call) {
        Function<HttpCall, Cost> declared = operation.cost();
        return declared == null ? usualCost : declared.apply(call);
    }

    /** Returns whether this route takes every path below a prefix. */
    public boolean isCatchAll() {
        return path.endsWith(REST);
    }

    /** Returns the number of the segment that holds a variable, counted from 0, or -1. */
    public int segmentOf(String variable) {
        return List.of(path.substring(1).split("/", -1)).indexOf("{" + variable + "}");
    }

    boolean isPattern() {
        return path.contains("{");
    }

    boolean fits(String candidate) {
        if (isCatchAll()) {
            int start = path.length() - REST.length();
            return candidate.length() > start && candidate.startsWith(path.substring(0, start));
        }
        int at = 0;
        int in = 0;
        while (at < path.length() && in < candidate.length()) {
            if (path.charAt(at) == '{') {
                int end = candidate.indexOf('/', in);
                in = end < 0 ? candidate.length() : end;
                at = path.indexOf('}', at) + 1;
            } else if (path.charAt(at++) != candidate.charAt(in++)) {
                return false;
            }
        }
        return at == path.length() && in == candidate.length();
    }
}
