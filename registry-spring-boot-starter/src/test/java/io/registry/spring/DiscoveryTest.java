package io.registry.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.FuzzyWatcher;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.model.ServicePage;
import java.net.URI;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Health;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ConfigurableApplicationContext;

/** The discovery clients on top of a client whose answers are scripted. */
@Timeout(120)
@SuppressWarnings("FutureReturnValueIgnored") // the stub hands futures to the starter
@Tag("spring")
class DiscoveryTest {

    private static final List<Instance> TWO = List.of(Instance.of("127.0.0.2", 1), Instance.of("127.0.0.2", 2));

    @RegisterExtension
    final Contexts contexts = new Contexts();

    @RegisterExtension
    final Logs logs = new Logs();

    private final StubClient client =
            new StubClient().on("getAllInstances", arguments -> TWO).on("selectInstances", arguments -> TWO);

    private DiscoveryClient blocking() {
        return contexts.start(client).getBean(DiscoveryClient.class);
    }

    private ReactiveDiscoveryClient reactive() {
        return contexts.start(client).getBean(ReactiveDiscoveryClient.class);
    }

    private void lists(String... names) {
        client.on(
                "getServicesOfServerAsync",
                arguments -> completedFuture(new ServicePage(names.length, List.of(names))));
    }

    @Test
    void aCachedServiceIsEmittedOnTheCallingThreadWhileOtherLookupsWait() {
        CompletableFuture<List<Instance>> uncached = new CompletableFuture<>();
        client.on("getAllInstancesAsync", arguments -> arguments[0].equals("stock") ? completedFuture(TWO) : uncached);
        ReactiveDiscoveryClient discovery = reactive();
        List<CompletableFuture<?>> waiting = IntStream.range(0, 100)
                .<CompletableFuture<?>>mapToObj(
                        each -> discovery.getInstances("unused").count().toFuture())
                .toList();

        assertThat(discovery
                        .getInstances("stock")
                        .map(each -> Thread.currentThread())
                        .collectList()
                        .block())
                .containsExactly(Thread.currentThread(), Thread.currentThread());

        // One caller that gives up must not cancel the shared request.
        waiting.get(0).cancel(true);
        uncached.complete(TWO);
        assertThat(waiting.get(1).join()).isEqualTo(2L);
    }

    @Test
    void aLookupDoesNotWaitForItsSubscription() {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        client.on("subscribe", arguments -> reached.join());

        assertThat(blocking().getInstances("stock")).hasSize(2);

        reached.complete(null);
    }

    @Test
    void aFailedLookupThrowsTheExceptionOfTheClient() {
        client.failing("getAllInstances", ErrorCode.UNREACHABLE);

        assertThatThrownBy(() -> blocking().getInstances("stock"))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNREACHABLE));
        assertThatThrownBy(() -> reactive().getInstances("stock").blockLast()).isInstanceOf(RegistryException.class);
    }

    @Test
    void aServiceOverALimitDoesNotFailARouteRefresh() {
        client.failing("getAllInstances", ErrorCode.OVER_LIMIT);
        ReactiveDiscoveryClient discovery = reactive();

        assertThat(discovery.getInstances("huge").collectList().block()).isEmpty();
        assertThat(discovery.getInstances("huge").collectList().block()).isEmpty();

        assertThat(logs.with("service=huge")).singleElement().asString().startsWith("ERROR");
    }

    @Test
    void onlyUsableInstancesAreFoundAndAChangeShows() {
        client.on("getAllInstancesAsync", arguments -> completedFuture(TWO));
        DiscoveryClient discovery = blocking();
        assertThat(discovery.getInstances("stock")).hasSize(2);

        List<Instance> changed = List.of(
                TWO.get(0).withHealthy(false),
                Instance.builder("127.0.0.2", 2).weight(0).build(),
                Instance.of("127.0.0.2", 3));
        client.on("getAllInstancesAsync", arguments -> completedFuture(changed));

        assertThat(discovery.getInstances("stock"))
                .extracting(ServiceInstance::getPort)
                .containsExactly(3);
    }

    private static Instance.Builder dubbo(String protocol, int port) {
        return Instance.builder("127.0.0.2", port)
                .metadata("dubbo.metadata.storage-type", "local")
                .metadata("dubbo.endpoints", "[{\"port\":%s,\"protocol\":\"%s\"}]".formatted(port, protocol));
    }

    /** Returns the ports that both discovery clients find in a list. */
    private List<Integer> ports(ConfigurableApplicationContext context, Instance... listed) {
        client.on("getAllInstancesAsync", arguments -> completedFuture(List.of(listed)));
        List<ServiceInstance> found = context.getBean(DiscoveryClient.class).getInstances("stock");
        assertThat(context.getBean(ReactiveDiscoveryClient.class)
                        .getInstances("stock")
                        .toIterable())
                .containsExactlyElementsOf(found);
        return found.stream().map(ServiceInstance::getPort).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dubbo", "tri"})
    void dubbosOwnPortIsFoundOnlyInAServiceWithoutAWebPort(String protocol) {
        ConfigurableApplicationContext context = contexts.start(client);
        Instance own = dubbo(protocol, 20880).build();
        Instance web = Instance.of("127.0.0.2", 8080);

        assertThat(ports(context, own)).containsExactly(20880);
        assertThat(ports(context, own, web)).containsExactly(8080);
        assertThat(ports(context, own, web.withHealthy(false))).isEmpty();
        assertThat(ports(context, own, web.with(0, true, Map.of()))).isEmpty();
    }

    @Test
    void aPortThatServesOnlyGrpcIsFoundOnlyWhileNoWebPortIsListed() {
        ConfigurableApplicationContext context = contexts.start(client);
        Instance grpc = Instance.builder("127.0.0.2", 9090)
                .metadata("grpc.only", "true")
                .build();

        assertThat(ports(context, grpc, Instance.of("127.0.0.3", 8080))).containsExactly(8080);
        assertThat(ports(context, grpc)).containsExactly(9090);
    }

    @Test
    void anEmptyListIsLoggedOnceWithItsNamespace() {
        client.on("namespace", arguments -> "prdo");
        ConfigurableApplicationContext context = contexts.start(client);

        assertThat(ports(context)).isEmpty();
        assertThat(ports(context)).isEmpty();

        assertThat(logs.with("no usable instance"))
                .containsExactly("WARN no usable instance: service=stock group=DEFAULT_GROUP namespace=prdo");
    }

    @Test
    void whenTheLastWebPortLeavesOnlyAProtocolThatServesHttpTakesItsPlace() {
        ConfigurableApplicationContext context = contexts.start(client);
        assertThat(ports(context, Instance.of("127.0.0.2", 8080))).containsExactly(8080);

        assertThat(ports(context, dubbo("dubbo", 20880).build())).isEmpty();
        assertThat(ports(context, dubbo("tri", 50051).build())).containsExactly(50051);
    }

    @ParameterizedTest
    @CsvSource({"preserved.register.source, SPRING_CLOUD", "eureka.status, UP", "preserved.mirror.keys, version"})
    void aPortThatDubboSharesIsAWebPort(String key, String value) {
        Instance shared = dubbo("tri", 8080).metadata(key, value).build();

        assertThat(ports(contexts.start(client), shared, dubbo("tri", 50051).build(), Instance.of("127.0.0.2", 8081)))
                .containsExactly(8080, 8081);
    }

    @Test
    void aNameThatFitsNoRouteIsLoggedOnceAndLeftOutOfTheReactiveListOnly() {
        lists("${NAME}", "stock", "Bücher_2", "providers:a.B$C:1.0:", "库存");
        ConfigurableApplicationContext context = contexts.start(client);

        for (int i = 0; i < 2; i++) {
            assertThat(context.getBean(ReactiveDiscoveryClient.class)
                            .getServices()
                            .toIterable())
                    .containsExactly("stock", "Bücher_2", "providers:a.B$C:1.0:");
        }

        assertThat(logs.with("service=${NAME}")).singleElement().asString().startsWith("WARN");
        assertThat(context.getBean(DiscoveryClient.class).getServices()).hasSize(5);
    }

    @Test
    void aCallerMayModifyItsListWithoutAffectingOthers() {
        client.on("getAllInstancesAsync", arguments -> completedFuture(TWO));
        DiscoveryClient discovery = blocking();
        List<ServiceInstance> mine = discovery.getInstances("stock");

        mine.sort(Comparator.comparing(ServiceInstance::getPort).reversed());
        assertThat(mine).extracting(ServiceInstance::getPort).containsExactly(2, 1);
        Collections.shuffle(mine);
        mine.removeIf(instance -> instance.getPort() == 1);
        mine.add(mine.get(0));

        assertThat(mine).extracting(ServiceInstance::getPort).containsExactly(2, 2);
        assertThat(discovery.getInstances("stock"))
                .extracting(ServiceInstance::getPort)
                .containsExactly(1, 2);
    }

    private static List<Consumer<DefaultServiceInstance>> modifications() {
        return List.of(
                instance -> instance.setPort(9),
                instance -> instance.setHost("127.0.0.9"),
                instance -> instance.setSecure(true),
                instance -> instance.setServiceId("other"),
                instance -> instance.setInstanceId("other"),
                instance -> instance.setUri(URI.create("http://127.0.0.9:9")),
                instance -> metadata(instance).put("tenant", "a"),
                instance -> metadata(instance).remove("weight"),
                instance -> metadata(instance).keySet().removeIf(key -> key.startsWith("registry.")),
                instance -> metadata(instance).replaceAll((key, value) -> "x"),
                instance -> metadata(instance).clear());
    }

    private static Map<String, String> metadata(ServiceInstance instance) {
        return Objects.requireNonNull(instance.getMetadata());
    }

    @Test
    void aModifiedInstanceDoesNotReachLaterLookups() {
        client.on("getAllInstancesAsync", arguments -> completedFuture(TWO));
        DiscoveryClient discovery = blocking();
        int services = 0;
        for (Consumer<DefaultServiceInstance> modification : modifications()) {
            String service = "stock" + services++;
            ServiceInstance mine = discovery.getInstances(service).get(0);
            String original = mine.toString();

            modification.accept((DefaultServiceInstance) mine);

            assertThat(mine.toString()).isNotEqualTo(original);
            ServiceInstance theirs = discovery.getInstances(service).get(0);
            modification.accept(
                    (DefaultServiceInstance) discovery.getInstances(service).get(0));
            assertThat(theirs).hasToString(original);
        }
    }

    @Test
    void aWriteToSharedMetadataDoesNotBreakAnIteration() {
        client.on("getAllInstancesAsync", arguments -> completedFuture(TWO));
        DiscoveryClient discovery = blocking();
        Map<String, String> mine = metadata(discovery.getInstances("stock").get(0));
        Iterator<String> theirs =
                metadata(discovery.getInstances("stock").get(0)).keySet().iterator();

        mine.put("tenant", "a");

        assertThat(theirs).toIterable().containsExactly("registry.weight", "registry.cluster", "weight");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMockAnswersWithItsStubbedBlockingMethods(boolean completedStages) {
        client.unstubbed(completedStages).on("getServicesOfServer", arguments -> new ServicePage(1, List.of("stock")));
        DiscoveryClient discovery = blocking();

        assertThat(discovery.getInstances("stock")).hasSize(2);
        assertThat(discovery.getServices()).containsExactly("stock");
        client.failing("getServicesOfServer", ErrorCode.UNREACHABLE);
        assertThatThrownBy(discovery::probe).hasMessage("as scripted");
        assertThat(discovery.getServices()).containsExactly("stock");
    }

    @Test
    void listenersDoNotUseTheSharedThread() {
        CompletableFuture<ServiceListener> listener = new CompletableFuture<>();
        CompletableFuture<FuzzyWatcher> watcher = new CompletableFuture<>();
        client.on("getServicesOfServer", arguments -> new ServicePage(0, List.of()))
                .on("subscribe", arguments -> listener.complete((ServiceListener) arguments[arguments.length - 1]))
                .on("fuzzyWatch", arguments -> {
                    watcher.complete((FuzzyWatcher) arguments[2]);
                    return new CompletableFuture<>();
                });
        DiscoveryClient discovery = blocking();

        discovery.getInstances("stock");
        discovery.getServices();

        assertThat(listener.join().executor()).isNotNull();
        assertThat(watcher.join().executor()).isNotNull();
    }

    @Test
    void eachListingAsksAReachableRegistryForAllPages() {
        List<String> names = IntStream.range(0, 1001).mapToObj(n -> "s" + n).toList();
        DiscoveryClient discovery = blocking();
        lists("stock");
        assertThat(discovery.getServices()).containsExactly("stock");

        client.on("getServicesOfServerAsync", arguments -> {
            int size = (Integer) arguments[1];
            int from = ((Integer) arguments[0] - 1) * size;
            return completedFuture(new ServicePage(1001, names.subList(from, Math.min(from + size, 1001))));
        });

        assertThat(discovery.getServices()).isEqualTo(names);
    }

    @Test
    void withoutARegistryTheCachedServicesAreListedUntilItArrives() throws InterruptedException {
        CompletableFuture<ServicePage> answer = new CompletableFuture<>();
        AtomicInteger queries = new AtomicInteger();
        client.on("status", arguments -> StubClient.STARTING)
                .failing("getServicesOfServer", ErrorCode.UNREACHABLE)
                .on(
                        "getCachedServices",
                        arguments -> Set.of(
                                new ServiceKey("public", "DEFAULT_GROUP", "stock"),
                                new ServiceKey("public", "G", "other")))
                .on("getServicesOfServerAsync", arguments -> {
                    queries.incrementAndGet();
                    return answer;
                });
        ConfigurableApplicationContext context = contexts.start(client);
        CountDownLatch heartbeat = new CountDownLatch(1);
        context.addApplicationListener(event -> {
            if (event instanceof HeartbeatEvent) {
                heartbeat.countDown();
            }
        });

        for (int i = 0; i < 100; i++) {
            assertThat(context.getBean(DiscoveryClient.class).getServices()).containsExactly("stock");
        }
        assertThat(context.getBean(ReactiveDiscoveryClient.class)
                        .getServices()
                        .collectList()
                        .toFuture())
                .isCompletedWithValue(List.of("stock"));
        assertThat(queries).as("the first, and one in the background").hasValueLessThanOrEqualTo(2);

        answer.complete(new ServicePage(2, List.of("new", "stock")));

        heartbeat.await();
        assertThat(context.getBean(DiscoveryClient.class).getServices()).containsExactly("new", "stock");
    }

    @Test
    void aListingIsFreshAsSoonAsTheClientReconnects() {
        DiscoveryClient discovery = blocking();
        lists("stock");
        discovery.getServices();
        client.on("status", arguments -> StubClient.STARTING)
                .on(
                        "getServicesOfServerAsync",
                        arguments -> failedFuture(new RegistryException(ErrorCode.UNREACHABLE, "as scripted")));
        assertThat(discovery.getServices()).containsExactly("stock");

        lists("stock", "new");
        client.on("status", arguments -> StubClient.CONNECTED);

        assertThat(discovery.getServices()).containsExactly("stock", "new");
    }

    @Test
    @Tag("slow")
    void aSilentServerIsAskedAgainInTheBackground() {
        DiscoveryClient discovery = blocking();
        lists("stock");
        discovery.getServices();
        Queue<Thread> askers = new ConcurrentLinkedQueue<>();
        client.on("getServicesOfServerAsync", arguments -> {
            askers.add(Thread.currentThread());
            return askers.size() == 1 ? new CompletableFuture<>() : completedFuture(new ServicePage(1, List.of("new")));
        });

        assertThat(discovery.getServices()).isNotEmpty();
        Applications.await("asked again", () -> askers.size() > 1);

        Applications.await("the new list", () -> discovery.getServices().equals(List.of("new")));
    }

    @Test
    void aRejectedListingShowsInLogAndHealth() {
        client.failing("getServicesOfServer", ErrorCode.FORBIDDEN);
        ConfigurableApplicationContext context = contexts.start(client);
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);

        assertThat(discovery.getServices()).isEmpty();
        assertThat(discovery.getServices()).isEmpty();

        assertThat(logs.with("is rejected"))
                .singleElement()
                .asString()
                .startsWith("ERROR")
                .endsWith("as scripted");
        assertThat(health(context).getStatus().getCode()).isEqualTo("DEGRADED");
        assertThat(health(context).getDetails().get("refused")).hasToString("{list of services=as scripted}");
        assertThatThrownBy(discovery::probe).hasMessage("as scripted");

        lists("stock");
        assertThat(discovery.getServices()).containsExactly("stock");
        assertThat(health(context).getStatus().getCode()).isEqualTo("UP");
    }

    @Test
    void aListingThatEndsWithTheClientIsNoRejection() {
        client.failing("getServicesOfServer", ErrorCode.ILLEGAL_STATE);

        assertThat(blocking().getServices()).isEmpty();

        assertThat(logs.with("is rejected")).isEmpty();
    }

    @Test
    void theFailureStatusIsASetting() {
        client.on("status", arguments -> StubClient.STARTING);

        assertThat(health(contexts.start(client, "registry.health.failure-status=DOWN"))
                        .getStatus()
                        .getCode())
                .isEqualTo("DOWN");
        assertThatThrownBy(() -> contexts.start(client, "registry.health.failure-status=down"))
                .hasStackTraceContaining("registry.health.failure-status: down (expected: ");
    }

    private static Health health(ConfigurableApplicationContext context) {
        return Objects.requireNonNull(
                context.getBean(RegistryHealthIndicator.class).health());
    }
}
