package io.registry.server.console;

import org.jspecify.annotations.Nullable;

/** {@code healthy} is null where the log does not show it. */
record RewindRow(
        String ip,
        int port,
        String clusterName,
        String clientId,
        @Nullable Boolean healthy) {}
