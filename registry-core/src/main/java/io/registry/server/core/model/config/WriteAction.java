package io.registry.server.core.model.config;

import java.util.Locale;

/**
 * What a user did to make a version, named after the button or command. It only describes the version, and changes nothing in
 * what a command does. The order is that of the stored numbers.
 */
public enum WriteAction {
    /** An ordinary write or deletion, or any change from before feature level 15. */
    NONE,
    RESTORE,
    UNDO,
    REWIND,
    IMPORT,
    CLONE,
    PROMOTE,
    STOP,
    /** Another rule for the same text of a gray release, wider or not. */
    WIDEN;

    public String externalName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
