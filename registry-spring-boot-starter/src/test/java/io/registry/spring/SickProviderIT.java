package io.registry.spring;

import static io.registry.spring.Applications.await;
import static io.registry.spring.HttpProviders.status;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.micrometer.core.instrument.LongTaskTimer;
import io.registry.spring.CallingApplication.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/** What each of Spring's clients makes of a sick provider. {@code OutlierRuleTest} has the rule and its figures. */
@Tag("spring")
class SickProviderIT {

    /** The tests' own settings turn Spring Retry off, so this is an application without it. */
    private static final CallingApplication CONSUMER = new CallingApplication();

    @RegisterExtension
    final HttpProviders providers = new HttpProviders();

    @RegisterExtension
    final Logs logs = new Logs("io.registry.client.outlier");

    private final ExecutorService callers = Executors.newCachedThreadPool();

    @AfterEach
    void endCalls() {
        callers.shutdownNow();
    }

    @AfterAll
    static void stop() {
        CONSUMER.close();
    }

    private boolean post(Client client) {
        return CONSUMER.call(client, providers.service, "order");
    }

    private long failuresOf(int calls, CallingApplication consumer, Client client) {
        return IntStream.range(0, calls)
                .filter(i -> !consumer.call(client, providers.service, "order"))
                .count();
    }

    private List<String> lines() {
        return logs.with("@@" + providers.service + " ");
    }

    /** Starts a call, and waits until a provider has it. */
    private Future<Boolean> postInBackground(Client client) {
        int before = providers.atFirst.size() + providers.atOthers.size();
        Future<Boolean> call = callers.submit(() -> post(client));
        await("it has arrived", () -> providers.atFirst.size() + providers.atOthers.size() > before);
        return call;
    }

    /** Calls for twice as long as the rule would need to find the first provider, if its calls were late. */
    private void assertOpenCallsToTheFirstAreHarmless(Client client, boolean cancel) {
        long end = System.nanoTime() + Duration.ofMillis(1500).toNanos();
        while (providers.atFirst.size() < 20 || System.nanoTime() - end < 0) {
            int before = providers.atFirst.size();
            Future<Boolean> call = postInBackground(client);
            if (cancel && providers.atFirst.size() > before) {
                call.cancel(true);
            }
            assertThat(lines()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStatus4xxIsNoFaultOfTheProvider(Client client) throws IOException {
        providers.first(status(404)).others(1).register(CONSUMER.naming());

        failuresOf(40, CONSUMER, client);

        assertThat(providers.atFirst).hasSizeGreaterThan(5);
        assertThat(lines()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"REST_CLIENT", "WEB_CLIENT", "GATEWAY"})
    void norIsACallThatItsCallerCancels(Client client) throws IOException {
        providers.first(exchange -> {}).others(1).register(CONSUMER.naming());

        assertOpenCallsToTheFirstAreHarmless(client, true);
    }

    @ParameterizedTest
    @EnumSource(names = {"REST_CLIENT", "WEB_CLIENT", "FEIGN", "GATEWAY"})
    void norIsALongStream(Client client) throws IOException {
        providers
                .first(exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write('x');
                    exchange.getResponseBody().flush();
                })
                .others(1)
                .register(CONSUMER.naming());

        assertOpenCallsToTheFirstAreHarmless(client, false);
    }

    /** Spring Cloud parses the cookies of a response only if somebody observes the call. */
    @ParameterizedTest
    @EnumSource
    void aCookieThatSpringRejectsFailsNoCall(Client client) throws IOException {
        providers
                .first(exchange -> {
                    exchange.getResponseHeaders().add("Set-Cookie", "session=1; Domain=stock:8080");
                    status(200).handle(exchange);
                })
                .register(CONSUMER.naming());

        assertThat(post(client)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void aProviderThatAnswers500IsSetAsideAndNoCallIsRepeated(Client client) throws IOException {
        providers.first(status(500)).others(3).register(CONSUMER.naming());

        long failures = 0;
        for (int calls = 0; lines().isEmpty() && calls < 1000; calls++) {
            failures += post(client) ? 0 : 1;
        }

        assertThat(providers.atFirst).hasSize((int) failures);
        assertThat(lines())
                .containsExactly("WARN provider set aside until trial calls succeed: service=DEFAULT_GROUP@@"
                        + providers.service + " address=" + providers.firstAddress() + " cause=status 500");
        assertThat(failuresOf(20, CONSUMER, client)).isLessThanOrEqualTo(1);
    }

    /** After a body, RestTemplate reads the status only when it is asked for it, and Spring Cloud ignores a failure there. */
    @ParameterizedTest
    @EnumSource
    void soIsOneThatClosesTheConnectionWithoutAResponse(Client client) throws IOException {
        providers.first(HttpExchange::close).others(3).register(CONSUMER.naming());

        assertThat(failuresOf(200, CONSUMER, client)).isPositive();

        assertThat(lines()).anyMatch(line -> line.contains("succeed: ") && line.contains(providers.firstAddress()));
    }

    @ParameterizedTest
    @EnumSource(names = {"REST_CLIENT", "WEB_CLIENT", "FEIGN", "GATEWAY"})
    void aProviderThatHangsIsSetAsideWithoutATimeout(Client client) throws IOException {
        providers.first(exchange -> {}).others(3).register(CONSUMER.naming());

        await("it is set aside", () -> {
            var unused = postInBackground(client);
            return !lines().isEmpty();
        });

        assertThat(lines().get(0)).contains("address=" + providers.firstAddress() + " cause=no response after");
    }

    @ParameterizedTest
    @EnumSource
    void aPostThatCannotConnectArrivesOnceAtAnother(Client client) throws IOException {
        try (RefusingPort dead = new RefusingPort()) {
            providers.refusing(dead).others(1).register(CONSUMER.naming());

            assertThat(failuresOf(60, CONSUMER, client)).isZero();

            assertThat(providers.atOthers).hasSize(60).containsOnly("order");
            assertThat(lines().get(0)).endsWith("address=" + dead.address() + " cause=cannot connect");
        }
    }

    @Test
    void soDoesOneWhoseHeadersAnInterceptorHasMadeReadOnly() throws IOException {
        ClientHttpRequestInterceptor sealing = (request, body, next) -> next.execute(
                new HttpRequestWrapper(request) {
                    @Override
                    public HttpHeaders getHeaders() {
                        return HttpHeaders.readOnlyHttpHeaders(super.getHeaders());
                    }
                },
                body);
        RestClient client = CONSUMER.restClient()
                .requestInterceptors(all -> all.add(0, sealing))
                .build();
        try (RefusingPort dead = new RefusingPort()) {
            providers.refusing(dead).others(1).register(CONSUMER.naming());

            for (int turn = 0; turn < 2; turn++) {
                assertThat(succeeds(client.post())).isTrue();
            }
        }
    }

    @Test
    void theGatewayEndsTheObservationOfBothAttempts() throws IOException {
        try (RefusingPort dead = new RefusingPort()) {
            providers.refusing(dead).others(1).register(CONSUMER.naming());
            int before = openObservations();

            assertThat(failuresOf(4, CONSUMER, Client.GATEWAY)).isZero();

            assertThat(CONSUMER.meters().find("http.client.requests.active").longTaskTimers())
                    .isNotEmpty();
            assertThat(openObservations()).isLessThanOrEqualTo(before);
        }
    }

    private static int openObservations() {
        return CONSUMER.meters().find("http.client.requests.active").longTaskTimers().stream()
                .mapToInt(LongTaskTimer::activeTasks)
                .sum();
    }

    @ParameterizedTest
    @EnumSource
    void itFailsIfTheOtherCannotBeReachedEither(Client client) throws IOException {
        try (RefusingPort dead = new RefusingPort();
                RefusingPort alsoDead = new RefusingPort()) {
            providers.refusing(dead).refusing(alsoDead).register(CONSUMER.naming());

            assertThat(post(client)).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPostOverWhichItsProviderDiesIsNotRepeated(Client client) throws Exception {
        assertNotRepeatedAfterDeath(CONSUMER, () -> post(client));
    }

    /** Spring's filter for WebClient looks at the method only before it repeats a status. */
    @Test
    void norWithTheRetriesThatTheReferenceDescribes() throws Exception {
        try (CallingApplication retrying = new CallingApplication("--spring.cloud.loadbalancer.retry.enabled=true")) {
            assertNotRepeatedAfterDeath(retrying, () -> retrying.call(Client.WEB_CLIENT, providers.service, "order"));
        }
    }

    /** Without a body, HttpURLConnection itself connects again, and reports only that this was refused. */
    @Test
    void norIsACallThatFeignHasTriedToSendAgain() throws Exception {
        assertNotRepeatedAfterDeath(CONSUMER, () -> CONSUMER.call(Client.FEIGN, providers.service, null));
    }

    /** Apache's client sends a PUT again when its connection breaks, and reports only that this was refused. */
    @Test
    void norIsAPutThatApachesClientHasTriedToSendAgain() throws Exception {
        HttpComponentsClientHttpRequestFactory apache = new HttpComponentsClientHttpRequestFactory();
        RestClient client = CONSUMER.restClient().requestFactory(apache).build();
        try {
            assertNotRepeatedAfterDeath(CONSUMER, () -> succeeds(client.put()));
        } finally {
            apache.destroy();
        }
    }

    private boolean succeeds(RestClient.RequestBodyUriSpec request) {
        try {
            request.uri("http://" + providers.service).body("order").retrieve().toBodilessEntity();
            return true;
        } catch (ResourceAccessException e) {
            return false;
        }
    }

    private void assertNotRepeatedAfterDeath(CallingApplication consumer, BooleanSupplier call) throws Exception {
        providers.first(exchange -> {}).others(1).register(consumer.naming());
        Future<Integer> successes = callers.submit(() -> {
            int count = 0;
            while (call.getAsBoolean() && providers.atFirst.isEmpty()) {
                count++;
            }
            return count;
        });
        await("it has arrived", () -> !providers.atFirst.isEmpty());

        providers.killFirst();

        int before = successes.get();
        assertThat(providers.atOthers).hasSize(before);
    }

    @Test
    void norIsAPostWhoseRedirectCannotConnect() throws IOException {
        try (RefusingPort dead = new RefusingPort()) {
            providers
                    .first(exchange -> {
                        exchange.getResponseHeaders().add("Location", "http://" + dead.address() + "/");
                        status(303).handle(exchange);
                    })
                    .others(1)
                    .register(CONSUMER.naming());

            long failures = failuresOf(10, CONSUMER, Client.REST_CLIENT);

            assertThat(providers.atFirst).isNotEmpty().hasSize((int) failures);
        }
    }

    @Test
    void theApplicationsOwnRetriesGoOnWorking() throws IOException {
        try (CallingApplication retrying = new CallingApplication(
                "--spring.cloud.loadbalancer.retry.enabled=true",
                "--spring.cloud.loadbalancer.retry.retryable-status-codes=503",
                "--registry.client.avoid-outliers=false")) {
            providers.first(status(503)).others(1).register(retrying.naming());
            for (Client client : List.of(Client.REST_CLIENT, Client.WEB_CLIENT, Client.FEIGN)) {
                for (int i = 0; i < 10; i++) {
                    assertThat(retrying.call(client, providers.service, null))
                            .as("a GET with %s", client)
                            .isTrue();
                }
            }
            assertThat(providers.atFirst).hasSizeGreaterThanOrEqualTo(15);

            providers.killFirst();
            providers.atOthers.clear();
            for (Client client : Client.values()) {
                assertThat(failuresOf(4, retrying, client)).as("%s", client).isZero();
            }
            assertThat(providers.atOthers).hasSize(4 * Client.values().length);
        }
    }

    @Test
    void bothCanBeTurnedOff() throws IOException {
        try (RefusingPort dead = new RefusingPort();
                CallingApplication plain = new CallingApplication(
                        "--registry.client.avoid-outliers=false", "--registry.balancer.repeat-unsent-calls=false")) {
            providers.refusing(dead).others(1).register(plain.naming());

            for (Client client : Client.values()) {
                assertThat(failuresOf(10, plain, client)).as("%s", client).isEqualTo(5);
            }
        }
    }
}
