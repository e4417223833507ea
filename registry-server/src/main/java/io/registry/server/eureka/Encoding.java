package io.registry.server.eureka;

import io.registry.server.http.HttpCall;
import java.util.Locale;

/** How a caller wants a response. XML is the default, because Prometheus asks for nothing and expects that. */
record Encoding(boolean json, boolean gzip) {

    static Encoding of(HttpCall call) {
        return new Encoding(call.header("Accept").toLowerCase(Locale.ROOT).contains("json"), call.acceptsGzip());
    }

    String contentType() {
        return json ? "application/json" : "application/xml";
    }

    BodyWriter writer(Body body) {
        return json ? new JsonWriter(body) : new XmlWriter(body);
    }
}
