package io.registry.spring;

import java.util.List;
import java.util.function.Function;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.http.ResponseCookie;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.support.ClientResponseWrapper;
import reactor.core.publisher.Mono;

/** Spring Cloud's two filters for WebClient, with {@link Attempts}. Applications inject them by their classes. */
final class RepeatingExchanges {

    static final class Plain extends ReactorLoadBalancerExchangeFilterFunction {

        private final BalancerProperties settings;

        Plain(
                LoadBalancerClientFactory balancers,
                List<LoadBalancerClientRequestTransformer> transformers,
                BalancerProperties settings) {
            super(balancers, transformers);
            this.settings = settings;
        }

        @Override
        public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
            return exchange(settings, request, marked -> super.filter(marked, tolerant(next)));
        }
    }

    static final class Retryable extends RetryableLoadBalancerExchangeFilterFunction {

        private final LoadBalancerRetryPolicy.Factory policies;
        private final Plain withoutRetries;
        private final BalancerProperties settings;

        Retryable(
                LoadBalancerRetryPolicy.Factory policies,
                LoadBalancerClientFactory balancers,
                List<LoadBalancerClientRequestTransformer> transformers,
                BalancerProperties settings) {
            super(policies, balancers, transformers);
            this.policies = policies;
            this.withoutRetries = new Plain(balancers, transformers, settings);
            this.settings = settings;
        }

        @Override
        public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
            // Spring's filter asks the policy about the method only for a status, and repeats any call after an error.
            String service = request.url().getHost();
            return service != null && policies.apply(service).canRetryOnMethod(request.method())
                    ? exchange(settings, request, marked -> super.filter(marked, tolerant(next)))
                    : withoutRetries.filter(request, next);
        }
    }

    private RepeatingExchanges() {}

    /**
     * Spring Cloud parses the cookies of each response for the {@link CallObserver}. One that it rejects, such as for a
     * port in its domain, must not fail a call that never looks at it.
     */
    private static ExchangeFunction tolerant(ExchangeFunction next) {
        return request -> next.exchange(request).map(response -> {
            try {
                var unused = response.cookies();
                return response;
            } catch (IllegalArgumentException e) {
                return new ClientResponseWrapper(response) {
                    @Override
                    public MultiValueMap<String, ResponseCookie> cookies() {
                        return new LinkedMultiValueMap<>();
                    }
                };
            }
        });
    }

    private static Mono<ClientResponse> exchange(
            BalancerProperties settings, ClientRequest request, Function<ClientRequest, Mono<ClientResponse>> attempt) {
        return Mono.defer(() -> {
            Attempts attempts = new Attempts(settings);
            ClientRequest marked = ClientRequest.from(request)
                    .attribute(Attempts.ATTRIBUTE, attempts)
                    .build();
            return attempts.run(attempt.apply(marked), failure -> attempt.apply(marked));
        });
    }
}
