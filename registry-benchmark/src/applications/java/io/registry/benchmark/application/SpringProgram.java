package io.registry.benchmark.application;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * A web application that imports an entry, registers, and looks up. It uses only Spring's types, so its class path
 * decides whether it has our starter, Spring Cloud Alibaba, or neither.
 */
public final class SpringProgram extends Program {

    private static final int POLL_MILLIS = 20;

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Shop.class)
    static class Application {}

    @ConfigurationProperties("shop")
    public static class Shop {

        private volatile int version;
        private final Map<String, String> texts = new HashMap<>();

        public int getVersion() {
            return version;
        }

        public void setVersion(int version) {
            this.version = version;
        }

        public Map<String, String> getTexts() {
            return texts;
        }
    }

    private final Usage usage = new Usage();
    private Shop shop;
    private DiscoveryClient discovery;

    public static void main(String[] args) throws IOException {
        new SpringProgram().serve();
    }

    @Override
    String start(Start start) {
        List<String> arguments = new ArrayList<>(
                List.of("--spring.application.name=" + start.name(), "--server.address=127.0.0.1", "--server.port=0"));
        if (ClassUtils.isPresent("io.registry.spring.Live", null)) {
            arguments.addAll(settings(start, "registry", "registry.client", "registry.registration"));
        } else if (ClassUtils.isPresent("com.alibaba.cloud.nacos.NacosConfigManager", null)) {
            arguments.addAll(settings(start, "nacos", "spring.cloud.nacos", "spring.cloud.nacos.discovery"));
        }
        ApplicationContext context = SpringApplication.run(Application.class, arguments.toArray(new String[0]));
        shop = context.getBean(Shop.class);
        discovery = context.getBean(DiscoveryClient.class);
        return found("shop.version=" + shop.getVersion(), discovery.getInstances(start.provider()));
    }

    private static List<String> settings(Start start, String scheme, String client, String registration) {
        return List.of(
                "--spring.config.import=" + scheme + ":" + start.entry(),
                "--" + client + ".server-addr=" + start.servers(),
                "--" + client + ".username=" + start.user(),
                "--" + client + ".password=" + start.password(),
                "--" + registration + ".ip=" + start.ip());
    }

    /** Each answer is the {@link Usage} so far. */
    @Override
    String answer(List<String> words) throws Exception {
        switch (words.get(0)) {
            case "usage" -> {}
            case "version" -> await(() -> shop.getVersion() == Integer.parseInt(words.get(1)));
            case "lookups" ->
                await(() -> lookUp(words.get(1), Integer.parseInt(words.get(2)), Integer.parseInt(words.get(3))));
            default -> super.answer(words);
        }
        return usage.read();
    }

    /** Returns whether all lookups have found that many instances, and reads the address of one each time. */
    private boolean lookUp(String service, int instances, int times) {
        for (int i = 0; i < times; i++) {
            var found = discovery.getInstances(service);
            if (found.size() != instances || !found.get(i % instances).getHost().startsWith("127.")) {
                return false;
            }
        }
        return true;
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        while (!usage.countIfTrue(condition)) {
            Thread.sleep(POLL_MILLIS);
        }
    }
}
