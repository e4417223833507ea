package io.registry.benchmark.application;

import io.registry.api.ConfigService;
import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import java.io.IOException;

/** Logs in, reads and watches an entry, registers, and looks up, with registry-client. */
public final class RegistryProgram extends Program {

    public static void main(String[] args) throws IOException {
        new RegistryProgram().serve();
    }

    @Override
    String start(Start start) {
        RegistryClient client =
                RegistryClient.builder().serverAddr(start.servers()).credentials(start.user(), start.password());
        ConfigService config = client.buildConfig();
        String text = config.getConfig(start.entry(), GROUP).orElseThrow().text();
        config.subscribe(start.entry(), GROUP, now -> {});
        NamingService naming = client.build();
        naming.registerInstance(start.name(), start.ip(), 8080);
        return found(text, naming.getAllInstances(start.provider()));
    }
}
