package io.registry.server.cli.dump;

import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.codec.UntrustedText;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.util.Arrays;
import java.util.Locale;
import java.util.zip.ZipException;

/**
 * The tokens of a script, one at a time, as the client {@code mysql} and its server read them together. A token of any
 * length can be passed over.
 */
final class Tokens {

    /** No server takes a longer text, whatever its settings. */
    private static final int LENGTH_MAX = 10 << 20;

    /** Enough for a name, and for a list of SQL modes. */
    private static final int NAME_MAX = 256;

    private static final int DELIMITER_MAX = 16;

    enum Kind {
        /** A keyword, a number, a variable, or a name without quotes. */
        WORD,
        QUOTED_NAME,
        STRING,
        SYMBOL,
        DELIMITER,
        END_OF_FILE
    }

    private final Reader in;
    private final char[] buffer = new char[8192];
    private final StringBuilder text = new StringBuilder();
    private int position;
    private int limit;
    private long nextLine = 1;

    private String delimiter = ";";
    private boolean inVersionedComment;

    private Kind kind = Kind.DELIMITER;
    private String word = "";
    private long line = 1;

    Tokens(InputStream in, Charset charset) {
        this.in = new InputStreamReader(in, decoder(charset));
    }

    /** Other tables may hold binary values, so a bad byte becomes half a surrogate pair, which no valid text has. */
    static CharsetDecoder decoder(Charset charset) {
        return charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith("\udc00");
    }

    Kind kind() {
        return kind;
    }

    /** Returns the line on which the token begins. */
    long line() {
        return line;
    }

    /** Returns a word in lower case or a symbol, and the empty text for any other token. */
    String word() {
        return word;
    }

    boolean is(String... words) {
        return Arrays.asList(words).contains(word);
    }

    /** Moves on if the token is one of these words or symbols. */
    boolean take(String... words) throws IOException {
        boolean found = is(words);
        if (found) {
            advance();
        }
        return found;
    }

    /** Moves on while the token is one of these words. */
    void takeAll(String... words) throws IOException {
        while (is(words)) {
            advance();
        }
    }

    /** Returns false at the delimiter, and refuses the end of the file. */
    boolean isInStatement() throws CommandFailure {
        if (kind == Kind.END_OF_FILE) {
            throw unexpected("';'");
        }
        return kind != Kind.DELIMITER;
    }

    /** Returns the start of the token in lower case, without its quotes. */
    String name() {
        return text.substring(0, Math.min(text.length(), NAME_MAX)).toLowerCase(Locale.ROOT);
    }

    /** Returns the whole token, without its quotes and escapes. */
    String value() throws CommandFailure {
        if (text.length() > LENGTH_MAX) {
            throw refusal("a value is too long", "at most " + LENGTH_MAX + " bytes");
        }
        return text.toString();
    }

    /** Reads the argument of the client's command {@code DELIMITER}, which is the present token. */
    void readDelimiter() throws IOException {
        while (peek(0) == ' ' || peek(0) == '\t') {
            read();
        }
        text.setLength(0);
        while (peek(0) > ' ') {
            append(read());
        }
        if (text.isEmpty() || text.length() > DELIMITER_MAX) {
            throw refusal("an unusable DELIMITER", "1 to " + DELIMITER_MAX + " characters");
        }
        delimiter = text.toString();
        kind = Kind.DELIMITER;
        advance();
    }

    void advance() throws IOException {
        skipSpace();
        line = nextLine;
        text.setLength(0);
        int first = peek(0);
        if (first < 0) {
            kind = Kind.END_OF_FILE;
        } else if (skip(delimiter)) {
            kind = Kind.DELIMITER;
        } else if (first == '\'' || first == '"' || first == '`') {
            kind = first == '`' ? Kind.QUOTED_NAME : Kind.STRING;
            readQuoted(read());
        } else {
            kind = isOfWord(first) ? Kind.WORD : Kind.SYMBOL;
            do {
                append(read());
            } while (kind == Kind.WORD && isOfWord(peek(0)) && !comes(delimiter));
        }
        word = kind == Kind.WORD || kind == Kind.SYMBOL ? name() : "";
    }

    private static boolean isOfWord(int c) {
        return c >= 0x80 || c == '_' || c == '$' || c == '@' || Character.isLetterOrDigit(c);
    }

    private void skipSpace() throws IOException {
        while (true) {
            int c = peek(0);
            line = nextLine;
            if (c > 0 && c <= ' ') {
                read();
            } else if (c == '#' || (comes("--") && (peek(2) <= ' ' || kind == Kind.DELIMITER))) {
                while (c >= 0 && c != '\n') {
                    c = read();
                    if (c == '\r' && peek(0) > ' ') {
                        throw refusal("a comment ends with CR alone", "LF or CR LF at the end of a line");
                    }
                }
            } else if (inVersionedComment && skip("*/")) {
                inVersionedComment = false;
            } else if (!comes("/*!999999") && skip("/*!")) {
                // MySQL executes such a comment. MariaDB gives that version to what is meant for its client alone.
                inVersionedComment = true;
                while (Character.isDigit(peek(0))) {
                    read();
                }
            } else if (skip("/*")) {
                while (!skip("*/")) {
                    readWithin("a comment");
                }
            } else if (!skip("\ufeff")) {
                return;
            }
        }
    }

    private void readQuoted(int quote) throws IOException {
        while (true) {
            int c = readWithin("a text");
            if (c == quote && peek(0) != quote) {
                return;
            }
            if (c == quote) {
                read();
            } else if (c == '\\' && kind == Kind.STRING) {
                c = readWithin("a text");
                if (c == '%' || c == '_') {
                    append('\\');
                }
                int escape = "0bnrtZ".indexOf(c);
                c = escape < 0 ? c : "\0\b\n\r\t\032".charAt(escape);
            }
            append(c);
        }
    }

    private void append(int c) {
        if (text.length() <= LENGTH_MAX) {
            text.append((char) c);
        }
    }

    private int readWithin(String what) throws IOException {
        int c = read();
        if (c < 0) {
            throw refusal("the file is cut off in " + what + " that begins here", "a whole dump");
        }
        return c;
    }

    /** The client reads lines, so a Windows line ending becomes a line feed also inside a text. */
    private int read() throws IOException {
        int c = peek(0);
        position += c < 0 ? 0 : 1;
        if (c == '\r' && peek(0) == '\n') {
            return read();
        }
        nextLine += c == '\n' ? 1 : 0;
        return c;
    }

    private boolean skip(String expected) throws IOException {
        boolean found = comes(expected);
        position += found ? expected.length() : 0;
        return found;
    }

    private boolean comes(String expected) throws IOException {
        for (int i = 0; i < expected.length(); i++) {
            if (peek(i) != expected.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Returns -1 beyond the end of the file. */
    private int peek(int ahead) throws IOException {
        while (position + ahead >= limit) {
            System.arraycopy(buffer, position, buffer, 0, limit - position);
            limit -= position;
            position = 0;
            try {
                int count = in.read(buffer, limit, buffer.length - limit);
                if (count < 0) {
                    return -1;
                }
                limit += count;
            } catch (EOFException | ZipException e) {
                throw refusal(nextLine, "the file is cut off or damaged after this line", "a whole dump");
            }
        }
        return buffer[position + ahead];
    }

    /** Describes the present token, but never a text: it may hold a password. */
    CommandFailure unexpected(String expected) {
        if (word.contains("\u00a0")) {
            return refusal("a no-break space, as from a web page", "an ordinary space");
        }
        return switch (kind) {
            case END_OF_FILE -> refusal("the file is cut off in a statement", expected);
            case DELIMITER -> refusal("the end of the statement", expected);
            case STRING -> refusal("a text in quotes", expected);
            case WORD, QUOTED_NAME, SYMBOL -> refusal("'" + UntrustedText.sanitize(name(), 24) + "'", expected);
        };
    }

    CommandFailure refusal(String found, String expected) {
        return refusal(line, found, expected);
    }

    static CommandFailure refusal(long line, String found, String expected) {
        return new CommandFailure("line " + line + ": " + found + " (expected: " + expected + ")");
    }
}
