package io.registry.server.core.persistent;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.naming.CheckRule;

/**
 * The commands that change the checks of ephemeral instances.
 *
 * @see CheckStorage
 */
public sealed interface CheckCommand extends PersistentCommand {

    @Override
    default int featureLevel() {
        return FeatureLevel.VERSION_2_1;
    }

    @Override
    default boolean isSkippedWithoutEffect() {
        return true;
    }

    /** Creates or replaces the check of a service, or of {@code Traffic.defaultOf} a namespace. */
    record PutCheckRule(ServiceKey scope, CheckRule rule) implements CheckCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.setIfChanged(CheckStorage.RULES, scope, rule);
        }
    }

    /** Removes a check if it exists. */
    record RemoveCheckRule(ServiceKey scope) implements CheckCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.remove(CheckStorage.RULES, scope);
        }
    }
}
