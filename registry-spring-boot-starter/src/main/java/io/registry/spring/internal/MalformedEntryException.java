package io.registry.spring.internal;

/** An entry cannot be used. It has no cause and quotes nothing, because parsers quote the text with its secrets. */
public final class MalformedEntryException extends RuntimeException {

    private final String position;

    /** {@code position} is a line and column, or empty. */
    public MalformedEntryException(ImportLocation location, String found, String position, String expected) {
        super(location.name() + ": " + found + (position.isEmpty() ? "" : " at " + position) + " (expected: " + expected
                + ")");
        this.position = position;
    }

    public MalformedEntryException(ImportLocation location, String found, String expected) {
        this(location, found, "", expected);
    }

    public MalformedEntryException(ImportLocation location, String problem) {
        super(location.name() + ": " + problem);
        this.position = "";
    }

    /** Returns the line and column; empty if they are not known. */
    public String position() {
        return position;
    }
}
