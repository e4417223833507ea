package io.registry.server.api.config.entries;

import io.registry.server.core.model.config.GrayClient;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Param;
import java.util.Map;

/** Reads what chooses the configuration text of an HTTP client. Reads and polls must use the same. */
public final class HttpClaims {

    private static final Param<String> TAG = Param.text(
                    GrayClient.TAG_LABEL,
                    "The client's tag. Without a gray release for it, the client gets the base text.")
            .inHeader();

    private static final Param<String> FORWARDED_FOR = Param.text(
                    "X-Forwarded-For", "Its first address is the client's in the rules of gray releases.")
            .inHeader();
    private static final Param<String> REAL_IP = Param.text(
                    "X-Real-IP", "The client's address, if there is no X-Forwarded-For.")
            .inHeader();

    private HttpClaims() {}

    public static Input[] headers() {
        return new Input[] {TAG, FORWARDED_FOR, REAL_IP};
    }

    /** Like the address that a gRPC client declares, this one needs no trusted proxy. {@code tag} is the parameter, or blank. */
    public static GrayClient of(HttpCall call, String tag) {
        return new GrayClient(call.address().claimed(), Map.of(), "").asking(tag, call.header(TAG));
    }
}
