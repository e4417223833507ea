package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the clients of one server call it.
 *
 * @param token what they send as {@code accessToken}; empty for none
 * @param applicationLogin the {@code USER:PASSWORD} with which each application gets a token of its own; empty if they share one
 * @param gzip whether gRPC clients say that they accept gzip
 * @param api with which they log in, and make calls over HTTP
 * @param tls null for plain text
 */
record ClientSettings(
        String token,
        String applicationLogin,
        boolean gzip,
        Api api,
        @Nullable Tls tls) {

    static final ClientSettings DEFAULTS = new ClientSettings("", "", true, Api.V1, null);

    ClientSettings withToken(String other) {
        return new ClientSettings(other, applicationLogin, gzip, api, tls);
    }

    ClientSettings withApi(Api other) {
        return new ClientSettings(token, applicationLogin, gzip, other, tls);
    }

    /** Returns one word, for a {@link Worker}. */
    String encode() {
        return Stream.of(token, applicationLogin, Boolean.toString(gzip), api.name(), tls == null ? "" : tls.file())
                .map(part -> URLEncoder.encode(part, UTF_8))
                .collect(Collectors.joining(","));
    }

    static ClientSettings decode(String word) {
        List<String> parts = Stream.of(word.split(",", -1))
                .map(part -> URLDecoder.decode(part, UTF_8))
                .toList();
        Tls tls = parts.get(4).isEmpty() ? null : Tls.trusting(parts.get(4));
        return new ClientSettings(
                parts.get(0), parts.get(1), Boolean.parseBoolean(parts.get(2)), Api.valueOf(parts.get(3)), tls);
    }
}
