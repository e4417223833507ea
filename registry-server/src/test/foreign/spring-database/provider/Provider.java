package provider;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A web application with the actuator, whose database goes {@code down} and {@code up}. Its calls do not need it. */
@SpringBootApplication
@RestController
public class Provider {

    private static volatile boolean down;

    @Value("${answer}")
    private String answer;

    @Bean
    HealthIndicator db() {
        return () -> (down ? Health.down() : Health.up()).build();
    }

    @GetMapping("/where")
    String where() {
        return answer;
    }

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        SpringApplication.run(Provider.class, args);
        answers.println("ok");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            down = line.equals("down");
            answers.println("ok");
        }
        Runtime.getRuntime().halt(0);
    }
}
