package io.registry.spring.estate;

import io.registry.api.NamingService;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** One of Spring Boot, with the starter. Several share a process, each in a context of its own. */
record StarterApplication(ConfigurableApplicationContext context) implements Application {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Main {}

    static StarterApplication start(Properties client, Place place) {
        SpringApplication application = new SpringApplication(Main.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setRegisterShutdownHook(false);
        application.setLogStartupInfo(false);
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.main.banner-mode=off",
                "--spring.application.name=" + place.service(),
                "--registry.registration.ip=" + place.ip(),
                "--registry.registration.port=" + place.port(),
                // Over HTTP the remaining callers are unknown: the whole time would pass.
                "--registry.registration.leave-timeout=200ms",
                "--registry.registration.linger=0ms"));
        client.forEach((name, value) -> arguments.add("--registry.client.properties[" + name + "]=" + value));
        return new StarterApplication(application.run(arguments.toArray(String[]::new)));
    }

    @Override
    public Set<String> callable(String service) {
        return context.getBean(DiscoveryClient.class).getInstances(service).stream()
                .map(instance -> instance.getHost() + ":" + instance.getPort())
                .collect(Collectors.toSet());
    }

    @Override
    public NamingService naming() {
        return context.getBean(NamingService.class);
    }

    @Override
    public void close() {
        context.close();
    }
}
