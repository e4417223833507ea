package io.registry.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.member.Reason;
import io.registry.server.http.RecordJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When problems start and end, with the default times. A poll stands for 10 s. */
class AnnouncedTest {

    private static final String MEMBER = "10.0.0.3:8848";
    private static final Incident.Finding ORDERS = Samples.outage("orders", null);
    private static final Incident.Finding DOWN = Incident.Finding.of(Reason.UNREACHABLE.warning(MEMBER));
    private static final Incident.Finding CERTIFICATE =
            Incident.Finding.of(Reason.CERTIFICATE_ENDS.warning(MEMBER, Map.of("endsMillis", 0)));

    private final Sightings sightings = new Sightings(Duration.ofMinutes(1), Duration.ofSeconds(10));
    private Announced announced = new Announced(Samples.target(Format.JSON, Language.EN), List.of(), 64 << 10);

    @Test
    void aProblemStartsAfterAMinuteAndEndsAfterAMinuteWithout() {
        assertThat(poll(6, ORDERS)).isEmpty();
        assertThat(poll(7)).isEmpty();
        assertThat(poll(6, ORDERS)).isEmpty();
        assertThat(poll(1, ORDERS)).containsExactly(Samples.started(ORDERS));
        assertThat(poll(6)).isEmpty();
        assertThat(poll(20, ORDERS)).isEmpty();
        assertThat(poll(6)).isEmpty();
        assertThat(poll(1)).containsExactly(Samples.ended(ORDERS, false));
        assertThat(poll(20)).isEmpty();
    }

    @Test
    void aServiceThatIsDownForMostOfEachMinuteIsAnnouncedOnce() {
        List<Notice> sent = new ArrayList<>();
        for (int minute = 0; minute < 9; minute++) {
            sent.addAll(poll(4, ORDERS));
            sent.addAll(poll(2));
            assertThat(sent).hasSize(Math.min(minute, 1));
        }
    }

    @Test
    void aLimitIsAnnouncedWhenItIsNearlyFullAndOnceMoreWhenItIsFull() {
        Map<String, Integer> use = Map.of("used", 80, "max", 100);
        Incident.Finding nearly = Incident.Finding.of(Reason.ZONE_LIMIT.warning("zone-limit", use));
        Incident.Finding full = Incident.Finding.of(Reason.ZONE_LIMIT.critical("zone-limit", use));

        assertThat(poll(7, nearly)).containsExactly(Samples.started(nearly));
        assertThat(poll(7, full)).containsExactly(Samples.started(full));
        assertThat(poll(6, nearly)).isEmpty();
        assertThat(poll(7, full)).isEmpty();
        assertThat(poll(7)).containsExactly(Samples.ended(full, false));
    }

    @Test
    void anEndHasTheTimeOfTheFirstPollWithoutTheProblem() {
        poll(7, ORDERS);
        for (int i = 1; i <= 100; i++) {
            sightings.add(List.of(), i * 10_000L);
        }

        assertThat(((Notice.Ended) poll(1).get(0)).atMillis()).isEqualTo(10_000);
    }

    @Test
    void aNewLeaderNeitherRepeatsNorEndsAProblemAtOnce() {
        assertThat(poll(7, ORDERS)).hasSize(1);

        sightings.clear();

        assertThat(poll(6)).isEmpty();
        assertThat(poll(20, ORDERS)).isEmpty();
    }

    @Test
    void aMemberHasFiveMinutesAndItsProblemsDoNotEndWhileItIsDown() {
        assertThat(poll(7, CERTIFICATE)).containsExactly(Samples.started(CERTIFICATE));
        assertThat(poll(30, DOWN)).isEmpty();
        assertThat(poll(1, DOWN)).containsExactly(Samples.started(DOWN));
        assertThat(poll(20, CERTIFICATE)).containsExactly(Samples.ended(DOWN, false));
    }

    @Test
    void servicesWithLongNamesStayWithinTheBoundAndLeaveRoomForTheCluster() {
        List<Incident.Finding> found = new ArrayList<>(IntStream.range(0, 150)
                .mapToObj(i -> Samples.outage(i + "é".repeat(500), null))
                .toList());
        List<Notice> started = poll(7, found.toArray(Incident.Finding[]::new));
        assertThat(((Notice.Started) started.get(0)).finding().problem().text())
                .endsWith(": " + (151 - started.size()) + ".");

        found.add(CERTIFICATE);
        assertThat(poll(7, found.toArray(Incident.Finding[]::new))).containsExactly(Samples.started(CERTIFICATE));
        assertThat(RecordJson.bytes(announced.incidents()).length).isLessThan(64 << 10);

        assertThat(poll(6)).isEmpty();
        assertThat(poll(1)).hasSize(started.size() + 1);
        assertThat(announced.incidents()).isEmpty();
    }

    @Test
    void sickInstancesAreAnnouncedOnlyAsAWarningAndDoNotEndWhileANoticeRemains() {
        Incident.Finding brief = Samples.sick("orders", false, null);
        Incident.Finding lasting = Samples.sick("orders", true, null);

        assertThat(poll(100, brief)).as("a rolling deployment").isEmpty();
        assertThat(poll(1, lasting)).containsExactly(Samples.started(lasting));
        sightings.clear();
        assertThat(poll(20, brief)).as("a leader that has just started").isEmpty();
        assertThat(poll(7)).containsExactly(Samples.ended(lasting, false));
    }

    @Test
    void manySickServicesAreCountedAndHideNeitherOutagesNorTheirCount() {
        List<Incident.Finding> found = new ArrayList<>();
        IntStream.range(0, 1_000).forEach(i -> found.add(Samples.sick("s" + i, true, null)));
        List<Notice> sick = poll(20, found.toArray(Incident.Finding[]::new));
        assertThat(sick).hasSize(21);
        assertThat(((Notice.Started) sick.get(20)).finding().problem().text()).endsWith(": 980.");

        IntStream.range(0, 150).forEach(i -> found.add(Samples.outage("d" + i, null)));
        List<Notice> down = poll(20, found.toArray(Incident.Finding[]::new));

        assertThat(down).hasSize(101);
        assertThat(((Notice.Started) down.get(0)).finding().problem().text()).endsWith(": 50.");
        assertThat(poll(7)).hasSize(122);
    }

    @Test
    void aChatHearsOnceOfAnInstanceThatIsSickInAllInterfacesOfItsApplication() {
        announced = new Announced(Samples.target(Format.FEISHU, Language.ZH), List.of(), 64 << 10);
        ChatLines lines = new ChatLines(announced.target(), new Words(Language.ZH), Samples.installation("prod", ""));

        List<Notice> started = poll(
                7,
                IntStream.range(0, 30)
                        .mapToObj(i -> Samples.sick("providers:com.example.S" + i + "::", true, "shop"))
                        .toArray(Incident.Finding[]::new));

        assertThat(started).hasSize(1);
        assertThat(lines.of(started.get(0), 0).get(0)).contains("com.example.S0", "响应过慢", "10.0.0.9:80", "消费者数：3");
        assertThat(poll(7)).hasSize(1);
    }

    /** Returns what the target is sent during these polls. */
    private List<Notice> poll(int times, Incident.Finding... found) {
        List<Notice> sent = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            sightings.add(List.of(found), 0);
            announced = announced.eased(sightings);
            List<Notice> notices = announced.differences(sightings, service -> true);
            announced = announced.after(notices);
            sent.addAll(notices);
        }
        return sent;
    }
}
