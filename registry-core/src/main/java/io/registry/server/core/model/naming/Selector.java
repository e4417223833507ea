package io.registry.server.core.model.naming;

import java.util.List;

/**
 * A rule that selects the instances a consumer sees. Stored and returned as entered.
 *
 * @param type {@code none} or {@code label}
 * @param expression empty unless the type is {@code label}
 */
public record Selector(String type, String expression) {

    /** Selects all instances. */
    public static final Selector NONE = new Selector("none", "");

    /** In UTF-16 units; enough for dozens of labels. */
    public static final int EXPRESSION_MAX = 4_096;

    /** In the order in which the API lists them. */
    public static final List<String> TYPES = List.of("label", "none");
}
