package io.registry.server.core.persistent;

import io.registry.server.core.model.naming.Namespace;
import java.util.List;

/**
 * The commands that change namespaces, switches and import marks.
 *
 * @see AdminStorage
 */
public sealed interface AdminCommand extends PersistentCommand {

    /** Creates or renames a namespace. */
    record PutNamespace(Namespace namespace) implements AdminCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.set(AdminStorage.NAMESPACES, namespace.id(), namespace);
        }
    }

    /** Creates a namespace unless it exists. */
    record CreateNamespace(Namespace namespace) implements AdminCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().namespaces().containsKey(namespace.id())
                    ? editor.conflict()
                    : editor.set(AdminStorage.NAMESPACES, namespace.id(), namespace);
        }
    }

    /** Renames a namespace if it exists. */
    record UpdateNamespace(Namespace namespace) implements AdminCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.state().namespaces().containsKey(namespace.id())
                    ? editor.set(AdminStorage.NAMESPACES, namespace.id(), namespace)
                    : editor.absent();
        }
    }

    /** Removes a namespace if it exists, with the traffic rules and checks in it. */
    record RemoveNamespace(String id) implements AdminCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            if (!editor.state().namespaces().containsKey(id)) {
                return editor.absent();
            }
            editor.state()
                    .traffic()
                    .rulesOf(id)
                    .keySet()
                    .forEach(scope -> editor.setIfChanged(TrafficStorage.RULES, scope, null));
            editor.state()
                    .checks()
                    .of(id)
                    .keySet()
                    .forEach(scope -> editor.setIfChanged(CheckStorage.RULES, scope, null));
            return editor.set(AdminStorage.NAMESPACES, id, null);
        }
    }

    /** Sets a switch to an already validated value. */
    record SetSwitch(String entry, String value) implements AdminCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            return editor.set(AdminStorage.SWITCHES, entry, value);
        }

        @Override
        public boolean ignoresSizeLimit() {
            return true;
        }
    }

    /** Creates or replaces import marks, and removes those whose fingerprint is empty. */
    record SetImportMarks(List<ImportMark> marks) implements AdminCommand {
        public SetImportMarks {
            marks = List.copyOf(marks);
        }

        @Override
        public PersistentChange applyTo(StateEditor editor) {
            marks.forEach(mark -> editor.setIfChanged(
                    AdminStorage.IMPORT_MARKS, mark.item(), mark.fingerprint().isEmpty() ? null : mark));
            return PersistentChange.ELSEWHERE;
        }
    }

    /** Removes all import marks. */
    record ClearImportMarks() implements AdminCommand {
        @Override
        public PersistentChange applyTo(StateEditor editor) {
            editor.state()
                    .importMarks()
                    .keySet()
                    .forEach(item -> editor.setIfChanged(AdminStorage.IMPORT_MARKS, item, null));
            return PersistentChange.ELSEWHERE;
        }
    }
}
