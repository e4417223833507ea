package io.registry.benchmark;

import io.registry.proto.envelope.Envelope;
import java.util.List;

/** The applications that export an interface, and the checksum of the entry that lists them. */
record DubboMapping(List<String> applications, String md5) {

    static final DubboMapping ABSENT = new DubboMapping(List.of(), "");

    private static final Needle CONTENT = new Needle("\"content\":\"");
    private static final Needle MD5 = new Needle("\"md5\":\"");

    /** Reads the response to a query. */
    static DubboMapping of(Envelope response) {
        return Connection.isSuccess(response)
                ? new DubboMapping(List.of(CONTENT.stringIn(response).split(",", -1)), MD5.stringIn(response))
                : ABSENT;
    }

    /** Returns the text of the entry with one more application. */
    String with(String application) {
        return applications.isEmpty() ? application : String.join(",", applications) + "," + application;
    }
}
