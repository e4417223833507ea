package limits;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.validator.constraints.Range;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;
import org.springframework.validation.annotation.Validated;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A web application whose work fails with a limit of 0, or with a partner that has no host. */
@SpringBootApplication
public class Limits {

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        ConfigurableApplicationContext context = SpringApplication.run(Limits.class, args);
        Set<String> partners = ConcurrentHashMap.newKeySet();
        context.addApplicationListener(new Witness(context.getEnvironment(), partners));
        answers.println("ok");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            switch (line) {
                case "partners" -> answers.println(("ok " + String.join(" ", partners)).strip());
                case "limit" -> answers.println("ok " + context.getEnvironment().getProperty("shop.limit"));
                case "work" -> {
                    try {
                        answers.println("ok " + context.getBean(Work.class).work().replace(' ', '/'));
                    } catch (RuntimeException e) {
                        answers.println("failed " + e.getClass().getSimpleName());
                    }
                }
                default -> answers.println("failed unknown");
            }
        }
        Runtime.getRuntime().halt(0);
    }

    /** Comes before the binding, which may throw. */
    record Witness(Environment environment, Set<String> partners)
            implements ApplicationListener<EnvironmentChangeEvent>, Ordered {

        @Override
        public void onApplicationEvent(EnvironmentChangeEvent event) {
            partners.add(environment.getProperty("shop.partner", "none"));
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }
    }

    @Component
    @Validated
    @ConfigurationProperties("shop")
    public static class Shop {

        @Range(min = 1)
        private volatile int limit;

        private volatile String partner = "http://partner";

        public int getLimit() {
            return limit;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }

        public String getPartner() {
            return partner;
        }

        public void setPartner(String partner) {
            this.partner = partner;
        }
    }

    @RestController
    static class Work {

        private final Shop shop;

        Work(Shop shop) {
            this.shop = shop;
        }

        @GetMapping("/work")
        String work() {
            return URI.create(shop.getPartner()).getHost().trim() + " " + 1_000 / shop.getLimit();
        }
    }
}
