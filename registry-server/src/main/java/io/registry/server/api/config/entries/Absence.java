package io.registry.server.api.config.entries;

import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** How Nacos's admin calls and its console calls answer a read of something absent. */
public enum Absence {
    ADMIN,
    CONSOLE;

    /** The reader returns null for what is absent. */
    public Operation of(String what, String notFound, Function<HttpCall, @Nullable Response> reader) {
        Response absent = this == ADMIN ? ResultBody.error(404, ResultBody.Code.NOT_FOUND, notFound) : ResultBody.NULL;
        Operation read = Operation.of(
                        "Returns " + what + ", or " + (this == ADMIN ? "code 20004" : "null") + " if it is absent.",
                        call -> Objects.requireNonNullElse(reader.apply(call), absent))
                .costing(Cost.SMALL);
        return this == ADMIN ? read : read.returns(Void.class);
    }
}
