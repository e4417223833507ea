package io.registry.server.core.model.naming;

/** A namespace created by an operator; {@code name} is its display name. */
public record Namespace(String id, String name, String description) {}
