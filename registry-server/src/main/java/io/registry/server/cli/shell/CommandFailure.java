package io.registry.server.cli.shell;

import io.registry.server.remote.RemoteException;
import io.registry.server.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** A command failed. The message is written for the operator. */
public final class CommandFailure extends IOException {

    private static final long serialVersionUID = 1L;

    public static final String NO_REGISTRY = "the answer is not a registry's (expected: its HTTP port in --server)";

    public CommandFailure(String message) {
        super(message);
    }

    /** Fails if the envelope of an answer from all members names one that is missing. */
    public static void requireAllMembers(JsonNode envelope) throws CommandFailure {
        List<String> missing = envelope.path("unreachable")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
        if (!missing.isEmpty()) {
            throw new CommandFailure("the clients of " + String.join(", ", missing)
                    + " are unknown (expected: an answer from every member, and none of an older version)");
        }
    }

    /** Describes any failure of a command in one line. */
    public static String describe(IOException failure) {
        if (failure instanceof RemoteException remote) {
            return ofCall(remote)
                    + (remote.isInDoubt() ? "; the change may have been made, so look before you repeat it" : "");
        }
        if (failure instanceof NoSuchFileException missing) {
            return missing.getFile() + ": no such file";
        }
        if (failure instanceof FileSystemException unusable) {
            return PrivateFiles.reason(unusable);
        }
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }

    /** Describes the failure of a call to the server that {@code --server} names. */
    public static String ofCall(RemoteException failure) {
        if (failure.status() >= 100) {
            boolean unknownCall = failure.status() == 501 || failure.reason().startsWith("No endpoint");
            String reason = unknownCall
                    ? "an unknown call (expected: a server of this command's version; upgrade the servers first)"
                    : failure.reason();
            return "refused with status " + failure.status() + ": " + (reason.isEmpty() ? NO_REGISTRY : reason);
        }
        if (failure.requiresTls()) {
            return failure.getMessage() + " (expected: --ca-file with the certificate of its authority, or https://"
                    + " before the address if the JVM trusts that)";
        }
        boolean unreached = failure.isUnanswered() && !failure.isInDoubt();
        return failure.getMessage() + (unreached ? " (expected: the HTTP port of a running server in --server)" : "");
    }
}
