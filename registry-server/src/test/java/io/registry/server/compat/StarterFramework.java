package io.registry.server.compat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The applications of {@link SpringFramework}, with our starter in place of Alibaba's. */
final class StarterFramework implements Framework {

    private final ForeignApplication application;
    private final List<String> settings;

    /**
     * @param classes where the starter is compiled to
     * @param settings further arguments of all applications, which must name the registry
     */
    StarterFramework(Path classes, String... settings) {
        this.application = SpringFramework.LATEST.compileValidatingWithStarter("spring", classes);
        this.settings = List.of(settings);
    }

    /** Takes a neighbour of the address, so that a drain of another framework's provider leaves this one alone. */
    @Override
    public Provider startProvider(String zone, String ip, boolean newer) {
        String host = ip.replace(".0.", ".1.");
        DrivenProcess process = start(
                "provider.Provider",
                "--spring.application.name=" + SERVICE,
                "--spring.config.import=registry:" + SERVICE + ".properties",
                "--server.address=" + host,
                "--server.port=0",
                "--registry.registration.ip=" + host,
                "--registry.client.zone=" + zone);
        return new Provider(process, host, process.call("where").get(0));
    }

    @Override
    public DrivenProcess startConsumer() {
        return start("consumer.Consumer", "--spring.application.name=asker", "--spring.main.web-application-type=none");
    }

    private DrivenProcess start(String mainClass, String... more) {
        List<String> arguments = new ArrayList<>(settings);
        arguments.add("--registry.client.group=starter");
        arguments.addAll(List.of(more));
        return application.start(mainClass, arguments.toArray(String[]::new));
    }

    @Override
    public String service() {
        return "starter@@" + SERVICE;
    }

    @Override
    public List<String> call() {
        return List.of("call", SERVICE);
    }

    @Override
    public List<List<String>> newerCalls() {
        return List.of();
    }
}
