package io.registry.spring;

/** An entry cannot be used. It has no cause and quotes nothing, because parsers quote the text with its secrets. */
final class MalformedEntryException extends RuntimeException {

    MalformedEntryException(ImportLocation location, String found, String expected) {
        this(location, found + " (expected: " + expected + ")");
    }

    MalformedEntryException(ImportLocation location, String problem) {
        super(location.name() + ": " + problem);
    }
}
