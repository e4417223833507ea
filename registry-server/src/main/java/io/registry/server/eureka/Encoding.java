package io.registry.server.eureka;

import io.registry.server.http.HttpCall;
import java.util.Locale;
import java.util.regex.Pattern;

/** How a caller wants a response. XML is the default, because Prometheus asks for nothing and expects that. */
record Encoding(boolean json, boolean gzip) {

    private static final Pattern GZIP_REFUSED = Pattern.compile("gzip\\s*;\\s*q=0(\\.0*)?\\s*(,|$)");

    static Encoding of(HttpCall call) {
        String codings = call.header("Accept-Encoding").toLowerCase(Locale.ROOT);
        return new Encoding(
                call.header("Accept").toLowerCase(Locale.ROOT).contains("json"),
                codings.contains("gzip") && !GZIP_REFUSED.matcher(codings).find());
    }

    String contentType() {
        return json ? "application/json" : "application/xml";
    }

    BodyWriter writer(Body body) {
        return json ? new JsonWriter(body) : new XmlWriter(body);
    }
}
