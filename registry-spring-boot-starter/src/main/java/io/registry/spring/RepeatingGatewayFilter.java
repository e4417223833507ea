package io.registry.spring;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_OBSERVATION_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;

import io.micrometer.observation.Observation;
import java.net.URI;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Gives the gateway's calls their {@link Attempts}. The gateway reads a request's body only once it is connected, so a
 * repetition needs no copy of it.
 */
final class RepeatingGatewayFilter implements GlobalFilter, Ordered {

    private final BalancerProperties settings;

    RepeatingGatewayFilter(BalancerProperties settings) {
        this.settings = settings;
    }

    @Override
    public int getOrder() {
        return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER - 1;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
        URI byName = exchange.getAttribute(GATEWAY_REQUEST_URL_ATTR);
        // The gateway accepts a WebSocket before it connects, and cannot do that twice.
        if (byName == null
                || "websocket"
                        .equalsIgnoreCase(exchange.getRequest().getHeaders().getUpgrade())) {
            return chain.filter(exchange);
        }
        Attempts attempts = new Attempts(settings);
        exchange.getAttributes().put(Attempts.ATTRIBUTE, attempts);
        return attempts.run(chain.filter(exchange), failure -> {
            // The gateway starts an observation for each attempt, and stops only the last.
            if (exchange.getAttributes().remove(GATEWAY_OBSERVATION_ATTR) instanceof Observation first) {
                first.error(failure).stop();
            }
            ServerWebExchangeUtils.reset(exchange);
            exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, byName);
            return chain.filter(exchange);
        });
    }
}
