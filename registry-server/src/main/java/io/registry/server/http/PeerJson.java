package io.registry.server.http;

import io.registry.server.codec.DecodeException;
import io.registry.server.core.member.PeerCall;
import tools.jackson.core.JacksonException;

/** Maps the records of calls between members as {@link RecordJson} does. Thread-safe. */
public final class PeerJson implements PeerCall.Json {

    @Override
    public String write(Object value) {
        return RecordJson.MAPPER.writeValueAsString(value);
    }

    @Override
    public <T> T read(String text, Class<T> type) {
        try {
            return RecordJson.MAPPER.readValue(text, type);
        } catch (JacksonException e) {
            throw new DecodeException(type.getSimpleName() + ": " + e.getOriginalMessage());
        }
    }
}
