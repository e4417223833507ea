package io.registry.server.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a check.
 *
 * @param error the first one; null if the text is well-formed
 * @param warnings where a well-formed text probably does not mean what it seems to
 */
public record SyntaxReport(@Nullable SyntaxError error, List<SyntaxError> warnings) {}
