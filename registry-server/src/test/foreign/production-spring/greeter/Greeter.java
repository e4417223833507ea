package greeter;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Has no settings of its own. For {@code /call}, it looks up its own service and asks it for the greeting. */
@SpringBootApplication
public class Greeter {

    public static void main(String[] args) {
        SpringApplication.run(Greeter.class, args);
    }

    @Bean
    @LoadBalanced
    RestTemplate balanced() {
        return new RestTemplate();
    }

    @RestController
    static class Calls {

        private final Environment settings;
        private final RestTemplate balanced;

        Calls(Environment settings, RestTemplate balanced) {
            this.settings = settings;
            this.balanced = balanced;
        }

        @GetMapping("/greeting")
        String greeting() {
            return settings.getProperty("greeting");
        }

        @GetMapping("/call")
        String call() {
            return balanced.getForObject("http://greeter/greeting", String.class);
        }
    }
}
