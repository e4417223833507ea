package io.registry.server.cli.shell;

import java.util.Collection;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Prints a result for people, or as the server's JSON. */
public final class Format {

    @Option(names = "--json", description = "Prints JSON, on one line.")
    private boolean json;

    public boolean isJson() {
        return json;
    }

    public void print(Terminal terminal, Collection<JsonNode> rows, Table table) {
        if (json) {
            terminal.printJson(JsonNodeFactory.instance.arrayNode().addAll(rows));
        } else {
            table.print(terminal.out(), rows);
        }
    }

    public void print(Terminal terminal, JsonNode result, String line) {
        if (json) {
            terminal.printJson(result);
        } else {
            terminal.print(line);
        }
    }
}
