package io.registry.spring;

import static io.registry.spring.Applications.await;
import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import org.springframework.web.client.RestClient;

/** What the publisher of an imported entry learns about the application. */
@Tag("spring")
class PublisherIT extends WithImports {

    private static final String ENTRY = "shop.yaml";
    private static final AtomicBoolean PARTNER_DOWN = new AtomicBoolean();

    @ConfigurationProperties("pool")
    static class Pool implements Validator {
        private volatile int size = 1;

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Pool.class;
        }

        @Override
        public void validate(Object pool, Errors errors) {
            if (((Pool) pool).size < 1) {
                errors.rejectValue("size", "small");
            }
        }
    }

    @EnableConfigurationProperties(Pool.class)
    static class Beans {
        @Bean
        Integer fixed(@Value("${fixed:0}") int value) {
            return value;
        }

        @Bean
        @RefreshScope
        Runnable partner(@Value("${partner:none}") String name) {
            if (PARTNER_DOWN.get() && !name.equals("none")) {
                throw new IllegalStateException(name + " is down");
            }
            return () -> {};
        }
    }

    private App start() {
        publish(ENTRY, "pool.size: 5");
        App app = start(application -> application.addPrimarySources(List.of(Beans.class)), "registry:" + ENTRY);
        app.context().getBean("partner", Runnable.class).run();
        awaitListener("\"state\":\"applied\"");
        return app;
    }

    private String listeners() {
        return String.valueOf(RestClient.create()
                .get()
                .uri("http://" + SERVER.serverAddr() + "/nacos/v3/admin/cs/config/listeners?states=true&dataId=" + ENTRY
                        + "&groupName=DEFAULT_GROUP&namespaceId=" + namespace)
                .retrieve()
                .body(String.class));
    }

    private void awaitListener(String json) {
        await(json, () -> listeners().contains(json));
    }

    private void awaitRejection(String reason) {
        awaitListener("\"state\":\"rejected\",\"reason\":\"" + reason + "\"");
    }

    /** Runs a command of the server's jar, and returns all that it prints. */
    private String config(int exitCode, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                "../registry-server/target/registry-server.jar",
                "config"));
        command.addAll(List.of(words));
        command.addAll(List.of("--server", SERVER.serverAddr(), "-n", namespace));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isEqualTo(exitCode);
        return printed;
    }

    @Test
    void reasonsNameThePlaceAndNeverQuoteTheText() {
        App app = start();

        publish(ENTRY, "pool.size: 5\nx: [secret");
        awaitRejection("malformed line 2, column 11");
        publish(ENTRY, "spring.config.import: 'file:/secret.yaml'");
        awaitRejection("ConfigDataResourceNotFoundException property=spring.config.import");
        assertThat(app.heldBack()).contains("spring.config.import").doesNotContain("secret");
        publish(ENTRY, "spring.config.import: 'registry:secret.yaml'");
        awaitRejection("ConfigDataLocationNotFoundException property=spring.config.import");
        assertThat(app.heldBack()).doesNotContain("secret");
        edit(editor -> editor.removeConfig(ENTRY, ""));
        awaitRejection("deleted");

        publish(ENTRY, "pool.size: 5\nfixed: 1");
        awaitListener("\"state\":\"restart-needed\",\"reason\":\"bean=fixed\"");
        publish(ENTRY, "pool.size: 5");
        awaitListener("\"state\":\"applied\"");
    }

    @Test
    void aRejectionOutlastsAnOutageAndEndsWhenALaterAttemptSucceeds() {
        start();
        PARTNER_DOWN.set(true);
        publish(ENTRY, "partner: secret");
        awaitListener("\"state\":\"rejected\"");

        SERVER.restart();
        awaitListener("\"state\":\"rejected\"");
        assertThat(listeners()).contains("IllegalStateException").doesNotContain("secret");

        PARTNER_DOWN.set(false);
        awaitListener("\"state\":\"applied\"");
    }

    @Test
    @Tag("long")
    void badTextsFailTheWaitAndTwentyGoodOnesDoNot() throws IOException, InterruptedException {
        Pool pool = start().context().getBean(Pool.class);
        for (String bad : List.of("secret", "0")) {
            String said = config(1, "put", ENTRY, "--wait", "--text", "pool.size: " + bad);
            assertThat(said).contains("1 rejected", "size").doesNotContain("secret");

            String[] wayBack = said.substring(said.indexOf("rollback")).split(" ", 4);
            config(0, wayBack[0], wayBack[1], wayBack[2]);
            awaitListener("\"state\":\"applied\"");
            assertThat(pool.getSize()).isEqualTo(5);
        }
        for (int size = 101; size <= 120; size++) {
            assertThat(config(0, "put", ENTRY, "--wait", "--text", "pool.size: " + size))
                    .contains("1 applied");
            assertThat(pool.getSize()).isEqualTo(size);
        }
    }
}
