package io.registry.server.syntax;

import io.registry.server.core.model.Fault;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;

/** Checks for one value of RFC 8259, within Jackson's default limits. It builds no tree. */
final class JsonSyntax {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .build();

    /** The parts of Jackson's messages that speak of its classes and options, or quote a value. */
    private static final Pattern INTERNALS =
            Pattern.compile(" \\((?:for \\w+ starting|start marker|not recognized as one|consider enabling).*"
                    + "|: enable `.*|, from `[^`]*`| in [A-Z]+_[A-Z_]+$| in null$|(?<=token) '[^']*'");

    private JsonSyntax() {}

    static @Nullable SyntaxError check(String text, Deadline deadline) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), deadline.reader(text))) {
            try {
                if (parser.nextToken() == null) {
                    return error(parser.currentLocation(), "no value", Fault.ENDS_EARLY);
                }
                parser.skipChildren();
                return parser.nextToken() == null
                        ? null
                        : error(
                                parser.currentTokenLocation(),
                                "more text after the end of the value",
                                Fault.TEXT_AFTER_END);
            } catch (JacksonException e) {
                TokenStreamLocation location = e.getLocation();
                return error(
                        location == null || location.getLineNr() < 1 ? parser.currentLocation() : location,
                        INTERNALS.matcher(e.getOriginalMessage()).replaceAll(""),
                        e instanceof UnexpectedEndOfInputException ? Fault.ENDS_EARLY : Fault.BAD_SYNTAX);
            }
        }
    }

    private static SyntaxError error(TokenStreamLocation location, String message, Fault kind) {
        return new SyntaxError(location.getLineNr(), Math.max(1, location.getColumnNr()), message, kind.with());
    }
}
