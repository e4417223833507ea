package io.registry.server.eureka;

import static io.registry.server.eureka.EurekaMember.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.CoreFixture;
import io.registry.server.http.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Clients that apply deltas arrive at the right list, whichever member they ask. */
@Tag("clients")
class DeltasTest {

    private static final Duration POLL = Duration.ofSeconds(30);
    private static final String FETCH_ALL = "FETCH_ALL_";

    private final CoreFixture core = new CoreFixture();
    private final EurekaMember eureka = new EurekaMember(core);

    @BeforeEach
    void start() {
        core.start(List.of());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("slow")
    void deltasFromAlternatingMembersConvergeMostlyWithoutFullFetches(long seed) {
        Random random = new Random(seed);
        // Members differ only in when they look at the services.
        List<EurekaMember> members = List.of(eureka, new EurekaMember(core), new EurekaMember(core));
        members.forEach(member -> member.random = random::nextDouble);
        register("base", "base", 1, "UP");
        members.forEach(member -> member.get("/apps"));
        core.time.advance(Changes.WINDOW);
        Client client = new Client();

        for (int poll = 0; poll < 60; poll++) {
            for (int step = 0; step < 3; step++) {
                change(random);
                core.time.advance(POLL.dividedBy(3));
                // Other clients poll in between.
                members.forEach(member -> member.get("/apps/delta"));
            }
            client.poll(members.get(random.nextInt(members.size())));

            assertThat(client.rows())
                    .as("seed %d, poll %d", seed, poll)
                    .containsExactlyInAnyOrderElementsOf(ListsTest.rows(eureka.get("/apps"), Client.FIELDS));
        }
        assertThat(client.fullFetches).isLessThan(12);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @Tag("slow")
    void pythonsAndNodesClientsNeedOnePollOfAnyMember(long seed) {
        Random random = new Random(seed);
        List<EurekaMember> members = List.of(eureka, new EurekaMember(core), new EurekaMember(core));
        register("base", "base", 1, "UP");
        members.forEach(member -> member.get("/apps"));
        core.time.advance(Changes.WINDOW);
        DeltaFollower client = new DeltaFollower();
        client.apply(eureka.get("/apps"));

        for (int poll = 0; poll < 60; poll++) {
            for (int step = 0; step < 3; step++) {
                change(random);
                core.time.advance(POLL.dividedBy(3));
                members.forEach(member -> member.get("/apps/delta"));
            }
            client.apply(members.get(random.nextInt(members.size())).get("/apps/delta"));

            JsonNode all = eureka.get("/apps");
            String[] fields = {"app", "instanceId", "status", "vipAddress"};
            assertThat(client.byId().stream().flatMap(each -> ListsTest.rows(each, fields).stream()))
                    .as("seed %d, poll %d", seed, poll)
                    .containsExactlyInAnyOrderElementsOf(ListsTest.rows(all, fields));
            assertThat(client.byAddress())
                    .as("seed %d, poll %d", seed, poll)
                    .isEqualTo(DeltaFollower.addressesOf(DeltaFollower.instances(all)));
        }
    }

    @Test
    void theVersionFollowsTheEntriesOnEveryMemberThoughTheHashStays() {
        EurekaMember other = new EurekaMember(core);
        register("orders", "a", 1, "UP");
        long before = version(eureka);
        assertThat(version(other)).isEqualTo(before).isGreaterThan(1);

        eureka.status("PUT", "/apps/ORDERS/a/metadata?colour=blue");
        core.time.advance(POLL);

        assertThat(version(eureka)).isNotEqualTo(before).isEqualTo(version(other));
    }

    @Test
    void aRemovalPrecedesTheInstanceThatHasItsAddress() {
        register("orders", "old", 1, "UP");
        register("orders", "leaves", 2, "UP");
        register("orders", "replica", 2, "UP");
        entries();
        core.time.advance(Changes.WINDOW.plus(POLL));

        register("orders", "new", 1, "UP");
        eureka.status("DELETE", "/apps/ORDERS/old");
        eureka.status("DELETE", "/apps/ORDERS/leaves");

        assertThat(entries()).containsExactly("old DELETED", "leaves DELETED", "new ADDED", "replica MODIFIED");
    }

    @Test
    void aYoungHistoryAsksForAFullFetchAndStillHasItsEntries() {
        register("orders", "a", 1, "UP");

        assertThat(hash()).isEqualTo(FETCH_ALL);
        assertThat(entries()).containsExactly("a ADDED");

        core.time.advance(Changes.WINDOW.plusSeconds(1));
        assertThat(hash()).isEqualTo("UP_1_");
        assertThat(entries()).isEmpty();
    }

    @Test
    void eachEntryStaysForItsOwnWindowWhateverOtherApplicationsDo() {
        register("cart", "a", 1, "UP");
        register("orders", "b", 2, "UP");
        assertThat(entries()).containsExactly("a ADDED", "b ADDED");

        register("orders", "c", 3, "UP");
        core.time.advance(POLL);
        assertThat(entries()).containsExactly("a ADDED", "b ADDED", "c ADDED");

        register("stock", "d", 4, "UP");
        core.time.advance(Changes.WINDOW.minusSeconds(1));
        assertThat(entries()).containsExactly("c ADDED", "d ADDED");

        core.time.advance(POLL);
        assertThat(entries()).containsExactly("d ADDED");
    }

    @Test
    void removalsComeLast() {
        register("orders", "a", 1, "UP");
        entries();
        eureka.status("DELETE", "/apps/ORDERS/a");
        core.time.advance(POLL);
        entries();

        register("orders", "b", 2, "UP");
        core.time.advance(POLL);

        assertThat(entries()).containsExactly("b ADDED", "a DELETED");
    }

    @Test
    void aReplacementThatTheHashCannotSeeIsRepairedByChance() {
        register("orders", "a", 1, "UP");
        Client client = new Client();
        client.poll(eureka);
        register("orders", "b", 1, "UP");
        eureka.status("DELETE", "/apps/ORDERS/a");
        core.time.advance(POLL);
        entries();
        core.time.advance(Changes.WINDOW.plus(POLL));

        client.poll(eureka);
        assertThat(client.rows()).containsExactly("ORDERS a UP");

        eureka.random = () -> 0.049;
        client.poll(eureka);
        assertThat(client.rows()).containsExactly("ORDERS b UP");
    }

    @Test
    void anEmptyListIsNeverFetchedWithoutNeed() {
        eureka.random = () -> 0;
        assertThat(hash()).isEmpty();

        register("orders", "a", 1, "UP");
        Client client = new Client();
        client.poll(eureka);
        assertThat(client.rows()).containsExactly("ORDERS a UP");

        eureka.status("DELETE", "/apps/ORDERS/a");
        core.time.advance(POLL);
        assertThat(hash()).isEmpty();
        client.poll(eureka);
        assertThat(client.rows()).isEmpty();
    }

    @Test
    void aHistoryThatOverflowsAsksForFullFetchesForAWindow() {
        EurekaMember small = new EurekaMember(core, 10_000);
        register("orders", "stays", 1, "UP");
        small.get("/apps");
        core.time.advance(Changes.WINDOW);

        for (int job = 0; job < 30; job++) {
            comeAndGo(small, "", "job-" + job);
        }

        JsonNode delta = small.get("/apps/delta");
        assertThat(delta.toString().length()).isBetween(4_000, 5_200);
        assertThat(ListsTest.rows(delta, "instanceId", "actionType")).endsWith("job-29 DELETED");
        assertThat(hash(small)).isEqualTo(FETCH_ALL);
        core.time.advance(Changes.WINDOW.minus(POLL));
        assertThat(hash(small)).isEqualTo(FETCH_ALL);
        core.time.advance(POLL);
        assertThat(hash(small)).isEqualTo("UP_1_");
    }

    @Test
    void groupsShareTheRoomForChangesAndEachKeepsItsPart() {
        EurekaMember small = new EurekaMember(core, 12_000);
        for (String group : List.of("/ns/dev/A", "/ns/dev/B", "/ns/dev/A")) {
            for (int job = 0; job < 12; job++) {
                comeAndGo(small, group, "job-" + job);
            }
        }

        for (String group : List.of("/ns/dev/A", "/ns/dev/B")) {
            assertThat(small.get(group + "/apps/delta").toString().length()).isBetween(2_000, 3_500);
        }
    }

    @Test
    void aDeltaThatIsTooLargeInXmlAsksForAFullFetch() {
        EurekaMember small = new EurekaMember(core, 4_000);
        register("orders", "stays", 1, "UP");
        var job = instance("jobs", "job", "web", 1);
        job.putObject("metadata").put("note", "&".repeat(700));
        small.register(job);
        small.get("/apps");
        small.status("DELETE", "/apps/JOBS/job");
        core.time.advance(POLL);

        Response response = small.send("GET", "/apps/delta", Map.of(), "");

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.body()).contains(FETCH_ALL).doesNotContain("<instance>");
    }

    private void comeAndGo(EurekaMember member, String scope, String id) {
        member.send("POST", scope + "/apps/JOBS", Map.of(), EurekaMember.body(instance("jobs", id, "web", 1)));
        core.time.advance(ScopeWatch.AGE_MAX);
        member.get(scope + "/apps/delta");
        member.status("DELETE", scope + "/apps/JOBS/" + id);
        core.time.advance(ScopeWatch.AGE_MAX);
        member.get(scope + "/apps/delta");
    }

    private void change(Random random) {
        String name = List.of("cart", "Cart", "orders").get(random.nextInt(3));
        String id = "i" + random.nextInt(3);
        if (random.nextBoolean()) {
            eureka.status("DELETE", "/apps/" + name + "/" + id);
        } else {
            register(name, id, 1 + random.nextInt(3), random.nextBoolean() ? "UP" : "DOWN");
        }
    }

    /** The lease outlasts the test. */
    private void register(String name, String id, int port, String status) {
        var instance = instance(name, id, "web", port).put("status", status);
        instance.putObject("leaseInfo").put("durationInSecs", 86_400);
        eureka.register(instance);
    }

    private String hash() {
        return hash(eureka);
    }

    private static String hash(EurekaMember member) {
        return member.get("/apps/delta").at("/applications/apps__hashcode").asString();
    }

    private static long version(EurekaMember member) {
        return Long.parseLong(
                member.get("/apps/delta").at("/applications/versions__delta").asString());
    }

    private List<String> entries() {
        return ListsTest.rows(eureka.get("/apps/delta"), "instanceId", "actionType");
    }

    /** Keeps the status of each id by application, as Netflix's client does. */
    private static final class Client {

        static final String[] FIELDS = {"app", "instanceId", "status"};

        private final Map<String, Map<String, String>> applications = new TreeMap<>();
        private int fullFetches;

        void poll(EurekaMember member) {
            JsonNode delta = member.get("/apps/delta").get("applications");
            delta.get("application").forEach(this::apply);
            if (!hash().equals(delta.get("apps__hashcode").asString())) {
                fullFetches++;
                applications.clear();
                member.get("/apps").at("/applications/application").forEach(this::apply);
            }
        }

        /** An application that is unknown is adopted with all instances of the element, also the removed ones. */
        private void apply(JsonNode element) {
            String name = element.get("name").asString();
            // Of two entries with one id, its parser keeps the later.
            Map<String, JsonNode> entries = new LinkedHashMap<>();
            for (JsonNode instance : element.get("instance")) {
                entries.remove(instance.get("instanceId").asString());
                entries.put(instance.get("instanceId").asString(), instance);
            }
            for (JsonNode instance : entries.values()) {
                String id = instance.get("instanceId").asString();
                if (!instance.get("actionType").asString().equals("DELETED")) {
                    applications
                            .computeIfAbsent(name, any -> statuses(element))
                            .put(id, instance.get("status").asString());
                } else if (applications.containsKey(name)) {
                    applications.computeIfPresent(name, (any, known) -> {
                        known.remove(id);
                        return known.isEmpty() ? null : known;
                    });
                }
            }
        }

        private static Map<String, String> statuses(JsonNode element) {
            Map<String, String> statuses = new TreeMap<>();
            element.get("instance")
                    .forEach(each -> statuses.put(
                            each.get("instanceId").asString(),
                            each.get("status").asString()));
            return statuses;
        }

        private String hash() {
            Map<String, Integer> counts = new TreeMap<>();
            applications.values().forEach(ids -> ids.values().forEach(status -> counts.merge(status, 1, Integer::sum)));
            return counts.entrySet().stream()
                    .map(count -> count.getKey() + "_" + count.getValue() + "_")
                    .collect(Collectors.joining());
        }

        List<String> rows() {
            List<String> rows = new ArrayList<>();
            applications.forEach((name, ids) -> ids.forEach((id, status) -> rows.add(name + " " + id + " " + status)));
            return rows;
        }
    }
}
