package io.registry.server.core.model.config;

import java.util.HexFormat;

/**
 * What the versions of one change set, or of one rewind, have in common. Their ids are consecutive.
 *
 * @param entries how many of them are versions of plain texts, including those that the history has dropped
 */
public record ChangeSetMark(String id, int entries) {

    /** Returns the id of the change set that a write makes. */
    public static String idOf(long writeId) {
        return HexFormat.of().toHexDigits(writeId);
    }
}
