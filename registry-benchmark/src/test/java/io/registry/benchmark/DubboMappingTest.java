package io.registry.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.benchmark.FaultyServer.Fault;
import io.registry.proto.envelope.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How Dubbo's processes write their mappings, and what the command says about a wrong one. */
@Tag("delivery")
@Tag("slow")
class DubboMappingTest {

    private static final String SUCCESS = "{\"resultCode\":200}";
    private static final String CONFLICT = "{\"resultCode\":500,\"message\":\"Cas publish fail\"}";
    private static final Needle DATA_ID = new Needle("\"dataId\":\"");

    private final Map<String, String> stored = new ConcurrentHashMap<>();

    @Test
    void aProcessThatHasLostElevenTimesTriesAgainLater() throws Exception {
        DubboShape shape = new DubboShape("bench", 2, 1, 1, 0);
        AtomicInteger writes = new AtomicInteger();
        try (FaultyServer server = serverThat(write -> writes.incrementAndGet() <= 11 ? CONFLICT : store(write));
                Network network = new Network();
                Clients clients = new Clients(target(server, network), "naming")) {
            clients.await(new DubboProcess(shape, 0, 0, clients, new DubboCalls()).start());

            clients.until(() -> stored.size() == 2 ? Optional.empty() : Optional.of("the mappings are " + stored));
            assertThat(stored).containsOnlyKeys(shape.exports(0));
        }
    }

    @Test
    void aListenerThatIsNotNotifiedIsCalledStale() throws IOException {
        assertThat(failureWith(this::store))
                .contains("holds []", "the listener is stale, since every member returns the right mapping")
                .doesNotContain("was lost");
    }

    @Test
    void aConfirmedWriteThatNoQueryReturnsIsCalledLost() throws IOException {
        assertThat(failureWith(write -> SUCCESS))
                .containsPattern("a write was lost, since the server had confirmed bench\\w+app1")
                .doesNotContain("stale");
    }

    @Test
    void aWriteThatIsAlwaysRefusedIsNotCalledLostAndTheErrorBeforeItIsShown() throws IOException {
        Set<String> tried = ConcurrentHashMap.newKeySet();
        String error = "{\"resultCode\":500,\"message\":\"SQL error\"}";

        assertThat(failureWith(write -> tried.add(DATA_ID.stringIn(write)) ? error : CONFLICT))
                .contains("the first failed call: ConfigPublishRequest was rejected: " + error)
                .containsPattern("the server has accepted no compare-and-set of bench\\w+app1")
                .doesNotContain("stale", "was lost");
    }

    /** The first process listens before the second writes. A busy machine may itself miss the short timeout. */
    private String failureWith(Function<Envelope, String> onWrite) throws IOException {
        try (FaultyServer server = serverThat(onWrite)) {
            String arguments = "--scenarios dubbo --dubbo-apps 2 --dubbo-replicas 1 --dubbo-interfaces 1"
                    + " --dubbo-references 1 --dubbo-starting 1 " + server.argument() + " --timeout-seconds ";
            String err = Outcome.of(arguments + 1).err();
            return err.contains("no response") ? Outcome.of(arguments + 20).err() : err;
        }
    }

    /** It returns the stored mappings, and notifies nobody. */
    private FaultyServer serverThat(Function<Envelope, String> onWrite) throws IOException {
        FaultyServer server = new FaultyServer(Fault.FORGETS);
        server.respondTo(
                "ConfigPublishRequest", write -> new Needle("casMd5").isIn(write) ? onWrite.apply(write) : SUCCESS);
        server.respondTo("ConfigQueryRequest", query -> {
            String text = stored.get(DATA_ID.stringIn(query));
            return text == null
                    ? "{\"resultCode\":500,\"errorCode\":300}"
                    : "{\"resultCode\":200,\"md5\":\"1\",\"content\":\"" + text + "\"}";
        });
        return server;
    }

    private String store(Envelope write) {
        stored.put(DATA_ID.stringIn(write), new Needle("\"content\":\"").stringIn(write));
        return SUCCESS;
    }

    private static Target target(FaultyServer server, Network network) {
        return new Target(
                Server.parse(server.argument(), false),
                new ServerProcesses(List.of(), note -> {}),
                "bench",
                network,
                Duration.ofMinutes(1),
                new Table(List.of("faulty")),
                line -> {});
    }
}
