package io.registry.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.check.Names;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.model.ServiceKey;
import io.registry.server.eureka.InstanceInfo.DataCenter;
import io.registry.server.eureka.InstanceInfo.Lease;
import io.registry.server.eureka.InstanceInfo.Port;
import io.registry.server.http.RecordJson;
import io.registry.server.testkit.RandomText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Properties of the mapping between Eureka's instances and ours, on random instances. A failure names its seed. */
class MappingTest {

    private static final int SEEDS = 300;
    private static final List<String> STORED_KEYS = List.of(
            StoredFields.STATUS,
            StoredFields.OVERRIDE,
            StoredFields.DIRTY,
            StoredFields.OTHER_PORT,
            StoredFields.DISABLED_PORT,
            StoredFields.COUNTRY,
            StoredFields.DATA_CENTER,
            StoredFields.VIP,
            StoredFields.SECURE,
            PreservedMetadata.HEART_BEAT_INTERVAL,
            PreservedMetadata.HEART_BEAT_TIMEOUT,
            "@class");

    @Test
    void aClientGetsBackWhatItRegistered() {
        for (int seed = 0; seed < SEEDS; seed++) {
            InstanceInfo sent = registration(new Random(seed));

            Registration stored = Registration.of(Scope.DEFAULT, "ORDERS", sent);

            assertThat(ListedInstance.ofEureka(
                                    stored.service(),
                                    stored.instance(),
                                    stored.instance().metadata(),
                                    true)
                            .info())
                    .as("seed %d", seed)
                    .isEqualTo(sent);
        }
    }

    @Test
    void nacosConsumersGetTheAddressThatSpringWouldCall() {
        for (int seed = 0; seed < SEEDS; seed++) {
            InstanceInfo sent = registration(new Random(seed));
            boolean secure =
                    "true".equals(Objects.requireNonNull(sent.securePort()).enabled());
            Port called = Objects.requireNonNull(secure ? sent.securePort() : sent.port());

            Registration stored = Registration.of(Scope.DEFAULT, "ORDERS", sent);

            Instance instance = stored.instance();
            Names.checkInstance(instance.weight(), instance.cluster(), instance.metadata());
            assertThat(List.of(
                            instance.address(),
                            instance.enabled(),
                            instance.metadata().containsKey("secure")))
                    .as("seed %d", seed)
                    .isEqualTo(List.of(sent.hostName() + ":" + called.number(), "UP".equals(sent.status()), secure));
            assertThat(stored.service().name())
                    .as("seed %d", seed)
                    .isEqualTo(String.valueOf(sent.vipAddress()).contains("Orders") ? "Orders" : "orders");
        }
    }

    @Test
    void arbitraryNacosMetadataKeepsEurekaFieldsWellFormed() {
        Xml xml = new Xml();
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            Map<String, String> metadata = metadata(random);
            for (String key : STORED_KEYS) {
                metadata.put(key, pick(random, RandomText.whole(random), "9".repeat(18), "-1", "true", "down"));
            }
            Instance instance = Instance.builder("::1", 80)
                    .id(RandomText.whole(random))
                    .metadata(metadata)
                    .build();
            ServiceKey service = Scope.DEFAULT.service("x" + RandomText.whole(random));
            ApplicationList listing = ApplicationList.of(Stream.of(
                    random.nextBoolean()
                            ? ListedInstance.of(service, instance, random.nextBoolean())
                            : ListedInstance.ofEureka(service, instance, metadata, random.nextBoolean())));

            JsonNode shown =
                    RecordJson.MAPPER.readTree(encode(listing, true)).at("/applications/application/0/instance/0");

            String where = "seed " + seed + ": " + shown;
            assertThat(Status.find(shown.get("status").asString())).as(where).isNotNull();
            assertThat(Status.find(shown.get("overriddenStatus").asString()))
                    .as(where)
                    .isNotNull();
            assertThat(shown.findValues("$")).as(where).allMatch(port -> port.asInt() >= 0 && port.asInt() <= 65_535);
            assertThat(shown.at("/leaseInfo/durationInSecs").intValue())
                    .as(where)
                    .isPositive();
            assertThat(shown.get("metadata").propertyNames()).as(where).noneMatch(StoredFields::isHidden);
            assertThat(xml.lines(encode(listing, false)))
                    .as(where)
                    .filteredOn(line -> line.startsWith("/applications/application/instance/metadata/"))
                    .hasSize(shown.get("metadata").size());
        }
    }

    private static String encode(ApplicationList listing, boolean json) {
        Encoding encoding = new Encoding(json, false);
        try (Body body = new Body(encoding, Long.MAX_VALUE, Body.Edition.NONE)) {
            encoding.writer(body).applications("1", listing.hash(), listing);
            return Objects.requireNonNull(body.finish().response()).body();
        }
    }

    /** Sets every field that is the client's, and the others as we send them. */
    private static InstanceInfo registration(Random random) {
        String host = pick(random, "web-1.example.test", "127.0.0.9", "::1");
        boolean secure = random.nextBoolean();
        int securePort = random.nextBoolean() ? 443 : random.nextInt(65_536);
        int interval = 1 + random.nextInt(60);
        String dirty = String.valueOf(random.nextLong(1L << 42));
        Map<String, String> metadata = metadata(random);
        metadata.put(pick(random, "zone", "secure", "eureka.vipAddress", "preserved.ip.delete.timeout"), "1");
        return new InstanceInfo(
                "i" + RandomText.whole(random).replaceAll("[/\\\\;\\p{Cntrl}]", ""),
                host,
                "ORDERS",
                random.nextBoolean() ? null : "SHOP",
                pick(random, host, "127.0.0.8"),
                random.nextBoolean() ? null : "s-1",
                pick(random, "UP", "UP", "DOWN", "STARTING", "OUT_OF_SERVICE", "UNKNOWN"),
                "UNKNOWN",
                Port.of(random.nextBoolean() ? securePort : random.nextInt(65_536), random.nextBoolean()),
                Port.of(securePort, secure),
                random.nextInt(3),
                dataCenter(random),
                new Lease(interval, 1 + random.nextInt(200), 0L, 0L, 0L, 0L),
                metadata,
                url(random),
                url(random),
                url(random),
                url(random),
                pick(random, "Orders", "orders", "shop, Orders", "shop.example.test"),
                pick(random, "Orders", "orders", "safe"),
                "false",
                dirty,
                dirty,
                "ADDED",
                random.nextBoolean() ? null : "orders-v1");
    }

    private static DataCenter dataCenter(Random random) {
        Map<String, String> metadata = metadata(random);
        metadata.put("instance-id", "i-" + random.nextInt(100));
        return List.of(DataCenter.OWN, DataCenter.named("Netflix"), DataCenter.amazon(metadata))
                .get(random.nextInt(3));
    }

    private static Map<String, String> metadata(Random random) {
        Map<String, String> metadata = new LinkedHashMap<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            metadata.put(RandomText.whole(random), RandomText.whole(random));
        }
        metadata.remove("");
        return metadata;
    }

    private static @Nullable String url(Random random) {
        return random.nextBoolean() ? null : "http://web-1/" + RandomText.whole(random);
    }

    private static String pick(Random random, String... texts) {
        return texts[random.nextInt(texts.length)];
    }
}
