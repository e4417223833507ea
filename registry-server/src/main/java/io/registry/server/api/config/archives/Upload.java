package io.registry.server.api.config.archives;

import io.registry.server.core.model.Fault;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Param;

/** The file and the parameters of a call that sends either a multipart form or a bare file. */
final class Upload {
    private final HttpCall call;

    Upload(HttpCall call) {
        this.call = call;
    }

    /** Returns a parameter of the query or else a field of the form; blank counts as absent. */
    String text(Param<String> param, String otherwise) {
        return call.params().all(param.name()).stream()
                .filter(value -> !value.isBlank())
                .map(value -> param.valueOf(value.trim()))
                .findFirst()
                .orElse(otherwise);
    }

    byte[] file() {
        if (call.body().length == 0) {
            throw Fault.NO_ZIP.error(
                    "file: missing (expected: a zip archive, as the part \"file\" of a multipart form or as a body of type application/zip)");
        }
        return call.body();
    }
}
