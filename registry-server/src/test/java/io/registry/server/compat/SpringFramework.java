package io.registry.server.compat;

import java.util.ArrayList;
import java.util.List;

/** Spring Cloud Alibaba, with Nacos's load balancer. */
final class SpringFramework implements Framework {

    static final SpringRelease LATEST = new SpringRelease("4.0.0", "2025.1.0", "2025.1.0.0");

    private final ForeignApplication application;
    private final String registry;
    private final List<String> settings;

    /** {@code settings} are further arguments of all applications, such as a login. */
    SpringFramework(String registry, String... settings) {
        this(LATEST, registry, settings);
    }

    SpringFramework(SpringRelease release, String registry, String... settings) {
        this(compile(release), registry, settings);
    }

    SpringFramework(ForeignApplication application, String registry, String... settings) {
        this.application = application;
        this.registry = registry;
        this.settings = List.of(settings);
    }

    static ForeignApplication compile() {
        return compile(LATEST);
    }

    private static ForeignApplication compile(SpringRelease release) {
        return release.compile("spring", "com.alibaba.cloud:spring-cloud-starter-alibaba-nacos-config");
    }

    @Override
    public Provider startProvider(String zone, String ip, boolean newer) {
        DrivenProcess process = start(
                "provider.Provider",
                SERVICE,
                ip,
                "--server.address=" + ip,
                "--server.port=0",
                "--spring.cloud.nacos.discovery.metadata.zone=" + zone,
                "--spring.cloud.nacos.config.nacos.app.conn.labels=zone=" + zone,
                // By default it serves for ten more seconds, which would hide a wait that ends too early.
                "--spring.cloud.nacos.discovery.graceful-shutdown-wait-time=0");
        return new Provider(process, ip, process.call("where").get(0));
    }

    @Override
    public DrivenProcess startConsumer() {
        return startConsumer("127.0.0.1");
    }

    /** The load balancer of a consumer with an IPv6 address takes providers on IPv4 only if there are no others. */
    DrivenProcess startConsumer(String ip) {
        return start(
                "consumer.Consumer",
                "asker",
                ip,
                "--spring.main.web-application-type=none",
                "--" + DeployGuide.springProperty());
    }

    private DrivenProcess start(String mainClass, String name, String ip, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.application.name=" + name,
                "--spring.cloud.nacos.server-addr=" + registry,
                "--spring.config.import=optional:nacos:" + name + ".properties",
                "--spring.cloud.nacos.discovery.ip=" + ip,
                "--spring.cloud.nacos.discovery.group=spring"));
        arguments.addAll(List.of(more));
        arguments.addAll(settings);
        return application.start(mainClass, arguments.toArray(String[]::new));
    }

    @Override
    public String service() {
        return "spring@@" + SERVICE;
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
