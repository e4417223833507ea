package io.registry.server.core.client;

import io.registry.distro.model.Version;

/** A publication and its version. If two contain the same instance, the higher version wins. */
public record Published(Version version, Publication publication) {}
