package io.registry.server.api.naming;

import io.registry.server.core.model.Agents;
import io.registry.server.core.persistent.Switches;
import java.util.List;

/** Decides from the user agent whether a client accepts UDP pushes. Switches set the minimum versions. */
final class PushAgents {

    private record Kind(String prefix, String switchEntry, String leastVersion) {}

    private static final List<Kind> KINDS = List.of(
            new Kind("Nacos-Java-Client", "pushJavaVersion", "0.1.0"),
            new Kind("Nacos-Go-Client", "pushGoVersion", "0.1.0"),
            new Kind("Nacos-DNS", "pushPythonVersion", "0.4.3"),
            new Kind("Nacos-C-Client", "pushCVersion", "1.0.12"),
            new Kind("vip-client4cpp", "pushCVersion", "1.0.12"),
            new Kind("Nacos-CSharp-Client", "pushCSharpVersion", "0.9.0"));

    private final Switches switches;

    PushAgents(Switches switches) {
        this.switches = switches;
    }

    boolean listens(String agent) {
        for (Kind kind : KINDS) {
            if (agent.startsWith(kind.prefix())) {
                String least = switches.value(kind.switchEntry());
                return Agents.isAtLeast(agent, least == null ? kind.leastVersion() : least);
            }
        }
        return false;
    }
}
