package io.registry.server.syntax;

import io.registry.server.codec.UntrustedText;

/** Where a text is malformed or suspect, and how. Lines and columns count from 1; the message is one short line. For the fault see {@link io.registry.server.core.model.Fault}. */
public record SyntaxError(int line, int column, String message, String fault) {
    /** Parsers quote the text, whose words can have any length. */
    private static final int MESSAGE_MAX = 240;

    public SyntaxError {
        String start = UntrustedText.truncate(message, MESSAGE_MAX);
        message = start.replaceAll("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}]", " ").strip();
    }

    public String describe() {
        return "line " + line + ", column " + column + ": " + message;
    }

    /** Returns an error at an index of the text. */
    static SyntaxError at(String text, int index, String message, String fault) {
        int line = 1;
        int lineStart = 0;
        for (int i = 0; i < index; i++) {
            if (text.charAt(i) == '\n' || text.charAt(i) == '\r' && !text.startsWith("\n", i + 1)) {
                line++;
                lineStart = i + 1;
            }
        }
        return new SyntaxError(line, text.codePointCount(lineStart, index) + 1, message, fault);
    }
}
