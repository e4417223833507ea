package io.registry.spring.outage;

import java.util.List;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The applications. Each forwards {@code /stock/} and {@code /unused/} to the service of that name. */
enum Kind {

    /** Discovers its route to {@code stock}. The route to {@code unused} is fixed, so nothing looks that up early. */
    GATEWAY(
            Gateway.class,
            WebApplicationType.REACTIVE,
            "spring.autoconfigure.exclude="
                    + "org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration",
            "spring.cloud.gateway.server.webflux.enabled=true",
            "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
            "spring.cloud.gateway.server.webflux.routes[0].id=unused",
            "spring.cloud.gateway.server.webflux.routes[0].uri=lb://unused",
            "spring.cloud.gateway.server.webflux.routes[0].predicates[0]=Path=/unused/**"),

    OPEN_FEIGN(Shop.class, WebApplicationType.SERVLET);

    final Class<?> main;
    final WebApplicationType type;

    @SuppressWarnings("ImmutableEnumChecker") // unmodifiable
    final List<String> settings;

    Kind(Class<?> main, WebApplicationType type, String... settings) {
        this.main = main;
        this.type = type;
        this.settings = List.of(settings);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Gateway {}

    @FeignClient("stock")
    interface Stock {
        @GetMapping("/")
        String ask();
    }

    @FeignClient("unused")
    interface Unused {
        @GetMapping("/")
        String ask();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableFeignClients(clients = {Stock.class, Unused.class})
    @RestController
    static class Shop {

        private final Stock stock;
        private final Unused unused;

        Shop(Stock stock, Unused unused) {
            this.stock = stock;
            this.unused = unused;
        }

        @GetMapping("/stock/")
        String stock() {
            return stock.ask();
        }

        @GetMapping("/unused/")
        String unused() {
            return unused.ask();
        }

        @ExceptionHandler
        @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
        String failed(RuntimeException failure) {
            return failure.toString();
        }
    }
}
