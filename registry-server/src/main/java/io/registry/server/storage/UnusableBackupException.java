package io.registry.server.storage;

import java.io.IOException;

/** A file is not a backup, is corrupt or comes from a newer server. The message names the file and the reason. */
public final class UnusableBackupException extends IOException {

    private static final long serialVersionUID = 1L;

    UnusableBackupException(String message) {
        super(message);
    }
}
