package io.registry.server.api.config.archives;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.syntax.CheckQueue;
import io.registry.server.syntax.Syntax;
import io.registry.server.syntax.SyntaxError;
import io.registry.server.syntax.SyntaxReport;
import io.registry.server.syntax.WellFormedTexts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the malformed and suspect texts of an archive, for its preview.
 *
 * <p><b>Threading</b>: thread-safe; blocks.
 */
public final class ArchiveSyntax {

    /** No check begins later, since one can take seconds and an archive has thousands of texts. */
    private static final Duration TIME_MAX = Duration.ofSeconds(5);

    /** {@code unchecked} counts the texts for which there was no time. */
    record Findings(List<Malformed> malformed, int unchecked) {}

    record Malformed(String groupName, String dataId, int line, int column, String message, String fault) {}

    /** The parts of an {@link ImportPreview}. */
    record Result(@Nullable Findings syntax, @Nullable List<Malformed> warnings) {}

    private final ConfigOperator configuration;
    private final LongSupplier nanos;
    private final CheckQueue checks;

    public ArchiveSyntax(ConfigOperator configuration, LongSupplier nanos) {
        this.configuration = configuration;
        this.nanos = nanos;
        this.checks = new CheckQueue(nanos, Integer.MAX_VALUE, TIME_MAX);
    }

    Result check(ConfigArchive archive) {
        long start = nanos.getAsLong();
        List<Malformed> malformed = new ArrayList<>();
        List<Malformed> warnings = new ArrayList<>();
        int unchecked = 0;
        for (Map.Entry<ConfigKey, Draft> each : archive.entries().entrySet()) {
            ConfigKey key = each.getKey();
            Syntax syntax = syntax(key, each.getValue());
            if (syntax == null) {
                continue;
            }
            if (nanos.getAsLong() - start > TIME_MAX.toNanos()) {
                unchecked++;
                continue;
            }
            try {
                SyntaxReport report = checks.check(
                        syntax, Objects.requireNonNull(each.getValue().text()));
                SyntaxError error = report.error();
                if (error != null) {
                    malformed.add(finding(key, error));
                } else if (!report.warnings().isEmpty()) {
                    warnings.add(finding(key, report.warnings().get(0)));
                }
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.OVER_LIMIT) {
                    throw e;
                }
                unchecked++;
            }
        }
        return new Result(
                malformed.isEmpty() && unchecked == 0 ? null : new Findings(malformed, unchecked),
                warnings.isEmpty() ? null : warnings);
    }

    private static Malformed finding(ConfigKey key, SyntaxError error) {
        return new Malformed(key.group(), key.dataId(), error.line(), error.column(), error.message(), error.fault());
    }

    private @Nullable Syntax syntax(ConfigKey key, Draft draft) {
        ConfigEntry stored = configuration.get(key);
        String type = Objects.requireNonNullElse(draft.type(), stored == null ? "" : stored.type());
        return draft.encryptedDataKey().isEmpty() ? WellFormedTexts.syntaxOf(key, type) : null;
    }
}
