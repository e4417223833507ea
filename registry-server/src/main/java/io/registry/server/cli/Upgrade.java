package io.registry.server.cli;

import java.util.Collection;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/** Reads the state of an upgrade from the members in a cluster's summary. */
final class Upgrade {

    private Upgrade() {}

    static boolean isUnderWay(Collection<JsonNode> members) {
        long versions = members.stream()
                .filter(member -> member.hasNonNull("figures"))
                .map(Upgrade::version)
                .distinct()
                .count();
        return awaitsFinalizing(members) || versions > 1;
    }

    static boolean awaitsFinalizing(Collection<JsonNode> members) {
        return members.stream().map(member -> member.at("/figures/finalized")).anyMatch(BooleanNode.FALSE::equals);
    }

    static String version(JsonNode member) {
        return member.hasNonNull("figures") ? member.at("/figures/version").asString("") : "no answer";
    }
}
