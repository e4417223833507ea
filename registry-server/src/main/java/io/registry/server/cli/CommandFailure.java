package io.registry.server.cli;

import io.registry.server.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** A command failed. The message is written for the operator. */
class CommandFailure extends IOException {

    private static final long serialVersionUID = 1L;

    CommandFailure(String message) {
        super(message);
    }

    /** Describes any failure of a command in one line. */
    static String describe(IOException failure) {
        if (failure instanceof NoSuchFileException missing) {
            return missing.getFile() + ": no such file";
        }
        if (failure instanceof FileSystemException unusable) {
            return PrivateFiles.reason(unusable);
        }
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }
}
