package io.registry.spring;

import static io.registry.spring.Applications.await;
import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.client.RegistryClient;
import java.nio.file.Path;
import java.util.Set;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;

/** An application that a servlet container starts does not know its port. */
@Tag("spring")
class WarIT {

    private static final String SERVICE = "in-a-war";

    @RegisterExtension
    final Logs logs = new Logs();

    @TempDir
    Path directory;

    private final Tomcat tomcat = new Tomcat();

    @AfterEach
    void stopTomcat() throws LifecycleException {
        tomcat.stop();
        tomcat.destroy();
    }

    private void deploy(String... settings) throws LifecycleException {
        SpringBootServletInitializer war = new SpringBootServletInitializer() {
            @Override
            protected SpringApplicationBuilder configure(SpringApplicationBuilder application) {
                return application
                        .sources(Applications.Application.class)
                        .initializers(context -> logs.attach())
                        .properties(
                                "spring.application.name=" + SERVICE,
                                "registry.client.server-addr=" + SERVER.serverAddr(),
                                "registry.client.cache.directory=" + directory.resolve("cache"),
                                "registry.registration.ip=127.0.0.1")
                        .properties(settings);
            }
        };
        tomcat.setBaseDir(directory.toString());
        tomcat.addContext("", directory.toString())
                .addServletContainerInitializer((classes, servlets) -> war.onStartup(servlets), Set.of());
        tomcat.start();
    }

    @Test
    void withoutAPortAWarningNamesTheSetting() throws LifecycleException {
        deploy();

        assertThat(logs.with("not registered"))
                .singleElement()
                .asString()
                .startsWith("WARN")
                .contains("registry.registration.port");
    }

    @Test
    void withAPortItIsRegistered() throws LifecycleException {
        deploy("registry.registration.port=8443");

        try (NamingService naming = RegistryClient.builder()
                .serverAddr(SERVER.serverAddr())
                .cacheDirectory(directory.resolve("consumer"))
                .build()) {
            await("registered", () -> !naming.selectInstances(SERVICE, true).isEmpty());
            assertThat(naming.selectOneHealthyInstance(SERVICE).port()).isEqualTo(8443);
        }
    }
}
