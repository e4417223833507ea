package io.registry.client.redo;

/** A request about configuration. It says nothing about naming, and counts in the status of no naming service. */
abstract class ConfigRedoEntry extends RedoEntry {

    @Override
    final boolean isNaming() {
        return false;
    }

    @Override
    public final boolean isWantedBy(Object owner) {
        return false;
    }
}
