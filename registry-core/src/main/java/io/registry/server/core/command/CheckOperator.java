package io.registry.server.core.command;

import io.registry.api.check.Names;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.persistent.CheckCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sets and removes the checks of ephemeral instances. The limit of the persistent state bounds their number.
 *
 * <p><b>Threading</b>: any thread.
 *
 * <p><b>Errors</b>: a method that throws or fails with a {@link io.registry.api.error.RegistryException} has changed nothing.
 */
public final class CheckOperator {

    private final PersistentStore store;
    private final PersistentLog log;

    public CheckOperator(PersistentStore store, PersistentLog log) {
        this.store = store;
        this.log = log;
    }

    /** Throws if {@link #put} would refuse these arguments. */
    public static void validate(ServiceKey scope, CheckRule rule) {
        if (Traffic.isDefault(scope)) {
            Names.checkNamespace(scope.namespace());
        } else {
            Names.checkService(scope);
        }
        NodeLimits.checkText("path", rule.check().path(), HealthCheck.PATH_MAX);
        checkPath(rule.check().path());
    }

    /** Refuses a path that is probably mistyped. The error does not repeat the query, which may have a secret. */
    public static void checkPath(String path) {
        if (path.chars().anyMatch(c -> Character.isSpaceChar(c) || Character.isISOControl(c))) {
            String shown = UntrustedText.sanitize(path.replaceFirst("(?s)\\?.*", "?***"));
            throw Fault.CHECK_PATH.error(
                    "path: " + shown + " (expected: no blank or control character; write a blank as %20)", shown);
        }
    }

    /** Creates or replaces the check of a service, which need not exist, or of {@link Traffic#defaultOf} a namespace. */
    public CompletionStage<@Nullable Void> put(ServiceKey scope, CheckRule rule) {
        validate(scope, rule);
        CheckCommand command = new CheckCommand.PutCheckRule(scope, rule);
        return log.whenCurrent(() -> {
            FeatureLevel.require(store.state(), command.featureLevel(), "a check of ephemeral instances");
            return log.propose(command).thenAccept(result -> {});
        });
    }

    /** Removes a check, and returns whether it existed. */
    public CompletionStage<Boolean> remove(ServiceKey scope) {
        return log.propose(new CheckCommand.RemoveCheckRule(scope)).thenApply(result -> result == CommandResult.DONE);
    }
}
