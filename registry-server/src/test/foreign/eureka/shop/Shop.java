package shop;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/**
 * A web application that registers itself and calls others by name. Its settings choose Eureka's or Nacos's client.
 * One process runs several, which share nothing but their classes.
 */
@RestController
@SpringBootApplication
public class Shop {

    @Value("${spring.application.name}")
    private String name;

    @GetMapping("/name")
    String name() {
        return name;
    }

    @Bean
    @LoadBalanced
    RestTemplate balanced() {
        return new RestTemplate();
    }

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Map<String, ConfigurableApplicationContext> running = new HashMap<>();
        answers.println("ok");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = Stream.of(line.split(" "))
                    .map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8))
                    .toArray(String[]::new);
            try {
                answers.println("ok" + run(words, running));
            } catch (RuntimeException e) {
                e.printStackTrace();
                answers.println("failed " + e.getClass().getSimpleName());
            }
        }
        Runtime.getRuntime().halt(0);
    }

    /** The words are a command, an application's name, and its settings or the service that it asks for. */
    private static String run(String[] words, Map<String, ConfigurableApplicationContext> running) {
        ConfigurableApplicationContext application = running.get(words[1]);
        switch (words[0]) {
            case "start" -> {
                String[] settings = Stream.concat(
                                Stream.of("--spring.application.name=" + words[1]),
                                Stream.of(words).skip(2))
                        .toArray(String[]::new);
                running.put(words[1], SpringApplication.run(Shop.class, settings));
                return "";
            }
            case "stop" -> {
                application.close();
                return "";
            }
            case "instances" -> {
                return application.getBean(DiscoveryClient.class).getInstances(words[2]).stream()
                        .map(instance -> " " + instance.getMetadata().get("zone") + "="
                                + instance.getUri().getScheme())
                        .sorted()
                        .collect(Collectors.joining());
            }
            case "call" -> {
                return " "
                        + application
                                .getBean(RestTemplate.class)
                                .getForObject("http://" + words[2] + "/name", String.class);
            }
            default -> throw new IllegalArgumentException(words[0]);
        }
    }
}
