package io.registry.server.core.config;

import com.google.common.collect.Maps;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.config.ChangeSet.Outcome;
import io.registry.server.core.config.ChangeSet.Result;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An import, a clone or a removal of many entries, in as few change sets as possible. After a conflict it plans the
 * remaining entries again. Its caller has caught up with the log, and has authorized and checked all entries.
 *
 * <p><b>Threading</b>: belongs to one call, and blocks as its writer does.
 *
 * <p><b>Errors</b>: {@code ILLEGAL_STATE} for a conflict that it cannot resolve. Once a set is written, any error says
 * how far it got.
 */
public final class BulkChange {

    private static final int ATTEMPTS = 10;

    /** What an import does about an entry that exists. */
    public enum Policy {
        ABORT,
        SKIP,
        OVERWRITE
    }

    /**
     * The result of an import, as Nacos counts it.
     *
     * @param failed the existing entries at which {@link Policy#ABORT} has stopped
     */
    public record Imported(int stored, List<ConfigKey> failed, List<ConfigKey> skipped, List<String> changeSetIds) {}

    private final ConfigOperator configuration;
    private final Origin origin;
    private final Function<ChangeSet, Result> writer;
    private final List<String> changeSetIds = new ArrayList<>();
    private final Set<ConfigKey> written = new HashSet<>();

    /** {@code writer} checks a set, applies it, and awaits the result. */
    public BulkChange(ConfigOperator configuration, Origin origin, Function<ChangeSet, Result> writer) {
        this.configuration = configuration;
        this.origin = origin;
        this.writer = writer;
    }

    /**
     * Imports entries.
     *
     * @param token that of a preview, to do only what that showed; equal entries then count as skipped
     */
    public Imported store(Map<ConfigKey, Draft> entries, Policy policy, @Nullable String token) {
        try {
            for (int attempt = 1; ; attempt++) {
                ImportPlan plan = configuration
                        .checks()
                        .admit(
                                List.of(),
                                () -> ImportPlan.of(
                                        Maps.filterKeys(entries, key -> !written.contains(key)),
                                        configuration,
                                        origin));
                if (token != null && !token.equals(plan.token())) {
                    throw Fault.CHANGED_MEANWHILE.error("token: " + UntrustedText.sanitize(token)
                            + " (expected: that of a new preview, since entries have changed); nothing was changed");
                }
                if (policy == Policy.ABORT && !plan.keys(true).isEmpty()) {
                    return new Imported(written.size(), plan.keys(true), plan.keys(false), changeSetIds);
                }
                if (write(plan.sets(policy == Policy.OVERWRITE), "", token == null && attempt < ATTEMPTS)) {
                    List<ConfigKey> skipped =
                            token == null && policy == Policy.OVERWRITE ? List.of() : unwritten(entries.keySet());
                    return new Imported(entries.size() - skipped.size(), List.of(), skipped, changeSetIds);
                }
            }
        } catch (RegistryException e) {
            throw stopped(
                    e,
                    entries.size(),
                    "import stopped with at least %d of %d entries written; repeat it with policy SKIP or OVERWRITE");
        }
    }

    /** Removes entries, whatever their contents, with one set for each namespace if that is enough. */
    public void remove(Collection<ConfigKey> keys, String message) {
        try {
            int attempt = 1;
            while (!write(removals(unwritten(keys)), message, attempt < ATTEMPTS)) {
                attempt++;
            }
        } catch (RegistryException e) {
            throw stopped(e, keys.size(), "removal stopped with at least %d of %d entries removed; repeat it");
        }
    }

    private static List<List<Item>> removals(List<ConfigKey> keys) {
        return ChangeSet.divide(keys.stream()
                .sorted()
                .map(key -> Item.delete(key, Precondition.ANY))
                .toList());
    }

    private List<ConfigKey> unwritten(Collection<ConfigKey> keys) {
        return keys.stream().filter(key -> !written.contains(key)).toList();
    }

    /** Returns false at the first conflict, if {@code mayPlanAgain}. */
    private boolean write(List<List<Item>> sets, String message, boolean mayPlanAgain) {
        for (List<Item> items : sets) {
            Result result = writer.apply(new ChangeSet(items, message));
            Outcome worst = result.outcomes().stream()
                    .filter(each -> each.error() != null)
                    .min(Comparator.comparing(Outcome::action))
                    .orElse(null);
            if (worst == null) {
                items.forEach(item -> written.add(item.key()));
                Stream.ofNullable(result.id()).forEach(changeSetIds::add);
            } else if (worst.action() == ChangeSet.Action.CONFLICT && mayPlanAgain) {
                return false;
            } else {
                throw refusal(worst);
            }
        }
        return true;
    }

    private static RegistryException refusal(Outcome outcome) {
        String message = outcome.key() + ": " + outcome.error();
        return switch (outcome.action()) {
            case DENIED -> Fault.restore(ErrorCode.FORBIDDEN, message, outcome.fault());
            case INVALID -> Fault.restore(ErrorCode.INVALID_PARAMETER, message, outcome.fault());
            default -> Fault.CHANGED_MEANWHILE.error(message);
        };
    }

    private RegistryException stopped(RegistryException cause, int total, String progress) {
        return written.isEmpty()
                ? cause
                : Fault.STOPPED.after(
                        cause,
                        String.format(Locale.ROOT, progress, written.size(), total) + ": " + cause.getMessage(),
                        written.size(),
                        total);
    }
}
