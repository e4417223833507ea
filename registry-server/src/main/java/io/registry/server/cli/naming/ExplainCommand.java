package io.registry.server.cli.naming;

import io.registry.server.cli.shell.Terminal;
import io.registry.server.cli.shell.UsageError;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(
        description = {
            "Explains why consumers reach a service or see an instance, or why they do not.",
            "Exits with 1 if they do not."
        },
        footer = {"registry explain -n prod stock --consumer orders", "registry explain stock 10.0.0.7:8080"})
public final class ExplainCommand extends ServiceCommand {

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ADDRESS",
            description = "One instance, as HOST:PORT, with brackets around IPv6.")
    private @Nullable String address;

    @Option(names = "--consumer", paramLabel = "NAME", description = "An application, IP address or client id.")
    private String consumer = "";

    @Option(names = "--zone", paramLabel = "ZONE", description = "The consumer's zone, if not that of its address.")
    private String zone = "";

    @Override
    public int run(Terminal terminal) throws UsageError, IOException, InterruptedException {
        Call call = about(terminal, "GET", "explain")
                .with(address == null ? Map.of() : Address.parse(address, true).params())
                .with("consumer", consumer)
                .with("zone", zone);
        JsonNode answer = options.connect(terminal).call(call);
        format.print(terminal, answer, Json.required(answer, "text"));
        return answer.path("shown").asBoolean(false) ? 0 : 1;
    }
}
