package io.registry.spring.internal;

/** An entry cannot be used. It has no cause and quotes nothing, because parsers quote the text with its secrets. */
public final class MalformedEntryException extends RuntimeException {

    public MalformedEntryException(ImportLocation location, String found, String expected) {
        this(location, found + " (expected: " + expected + ")");
    }

    public MalformedEntryException(ImportLocation location, String problem) {
        super(location.name() + ": " + problem);
    }
}
