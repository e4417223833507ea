package io.registry.server.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.LateLog;
import io.registry.server.core.member.Reason;
import io.registry.server.core.model.config.ConfigHistory;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.ClusterSwitches;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.Switches;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a chat reads in the course of outages and restarts. A poll stands for 10 s. */
class OutboxTest {

    private static final Target CHAT = Samples.target(Format.WECOM, Language.EN);
    private static final ChatText TEXT = new ChatText(CHAT, Samples.installation("prod", ""));

    private final PersistentStore store = new PersistentStore();
    private final Set<ServiceKey> serving = new HashSet<>();
    private final List<String> ids = new ArrayList<>();
    private final Path dataDir;
    private ConfigHistory history = ConfigHistory.EMPTY;

    OutboxTest(@TempDir Path dataDir) {
        this.dataDir = dataDir;
    }

    /** The leader, from one start to its end. */
    private final class Member {
        private final Sightings ofLeader = new Sightings(Duration.ofMinutes(1), Duration.ofSeconds(10));
        private final Sightings ofMember = new Sightings(Duration.ofMinutes(1), Duration.ofSeconds(10));
        private final Progress progress = new Progress(Set.of("ops"), new Switches(store), new LateLog(store));
        private final OwnIncidents own = new OwnIncidents(dataDir, Runnable::run);
        private final Outbox outbox = new Outbox(CHAT, progress, own, ofLeader, ofMember, serving::contains);

        Member() {
            own.load(List.of("ops"));
            store();
            read(true);
        }

        private void store() {
            progress.load(Cursor.startingAt(0, 0), 0);
            progress.store().join();
            progress.load(Cursor.startingAt(0, 0), 0);
        }

        /** Polls for a minute, and returns the lines that follow. */
        List<String> sees(List<Incident.Finding> found) {
            poll(7, found);
            return lines(read(true));
        }

        void poll(int times, List<Incident.Finding> found) {
            for (int i = 0; i < times; i++) {
                ofLeader.add(found, 0);
                ofMember.add(List.of(), 0);
            }
        }

        List<String> read(boolean leads) {
            List<String> messages = new ArrayList<>();
            while (true) {
                Outbox.Lead lead = leads ? new Outbox.Lead(history, 0) : null;
                outbox.refresh(lead);
                store();
                Outbox.Draft draft = outbox.draft(lead, Integer.MAX_VALUE, notices -> TEXT.fitting(notices, 0));
                if (draft.message().size() == 0) {
                    return messages;
                }
                messages.add(TEXT.of(draft.message(), false, 0));
                ids.add(WebhookEvent.of(draft.message(), Samples.installation("prod", ""), 0)
                        .id());
                assertThat(messages).hasSizeLessThan(50);
                outbox.accepted(draft, 1_000);
                store();
            }
        }
    }

    /** Leaves out the headings and the times. */
    private static List<String> lines(List<String> messages) {
        return messages.stream()
                .flatMap(message -> message.lines().skip(1))
                .map(line -> line.replaceAll(" (Since |\\()1970.*", ""))
                .toList();
    }

    private static List<Incident.Finding> application(String name, int interfaces) {
        return Stream.concat(
                        IntStream.range(0, interfaces).mapToObj(i -> "providers:com." + name + ".Service" + i + "::"),
                        Stream.of(name))
                .map(service -> Samples.outage(service, name))
                .toList();
    }

    private static List<Incident.Finding> both(List<Incident.Finding> some, List<Incident.Finding> others) {
        return Stream.concat(some.stream(), others.stream()).toList();
    }

    private void serve(List<Incident.Finding> found) {
        found.forEach(finding -> serving.add(finding.incident().service()));
    }

    @Test
    void aDubboApplicationIsOneLineEvenIfItsInterfacesExceedAllLimits() {
        Member member = new Member();
        List<Incident.Finding> shop = application("shop", 500);
        List<Incident.Finding> later = both(application("stock", 12), List.of(Samples.outage("payments", null)));

        assertThat(member.sees(shop))
                .containsExactly("Problem: The Dubbo application public/shop does not serve 500 of its interfaces.");
        assertThat(member.sees(both(shop, later)))
                .containsExactly(
                        "Problem: The Dubbo application public/stock does not serve 12 of its interfaces.",
                        "Problem: public/G/payments has lost all its instances. Subscriptions: 2.");

        serve(shop);
        assertThat(member.sees(later)).containsExactly("Resolved: The Dubbo application public/shop serves again.");
    }

    @Test
    void interfacesThatAreReportedAPollApartShareTheirLines() {
        Member member = new Member();
        List<Incident.Finding> shop = application("shop", 12);
        member.poll(1, shop.subList(0, 5));
        member.poll(6, shop);
        assertThat(lines(member.read(true))).singleElement().asString().contains("12 of its interfaces");

        serve(shop);
        member.poll(1, shop.subList(0, 5));
        member.poll(6, List.of());
        assertThat(member.read(true)).isEmpty();
        assertThat(member.sees(List.of())).containsExactly("Resolved: The Dubbo application public/shop serves again.");
    }

    @Test
    void anInterfaceThatStaysDownGetsNoAllClearAndHidesNoLaterOutage() {
        Member member = new Member();
        List<Incident.Finding> shop = application("shop", 3);
        member.sees(shop);

        serve(shop.subList(1, 4));
        assertThat(member.sees(shop.subList(0, 1)))
                .containsExactly("Partly resolved: The Dubbo application public/shop serves again,"
                        + " but 1 of its services did not come back.");
        List<Incident.Finding> again =
                shop.stream().skip(1).map(finding -> finding.since(2)).toList();
        assertThat(member.sees(both(shop.subList(0, 1), again)))
                .containsExactly("Problem: The Dubbo application public/shop does not serve 2 of its interfaces.");
    }

    @Test
    void aHundredOutagesAreNamedOneMessageAfterAnotherAndCrowdOutNoChange() {
        Member member = new Member();
        history = history.plus(Samples.version(1, "app.yaml", 0, ""));
        member.poll(
                7,
                IntStream.range(0, 130)
                        .mapToObj(i -> Samples.outage("s" + i, null))
                        .toList());

        List<String> messages = member.read(true);

        assertThat(messages).hasSize(11);
        assertThat(messages.get(0)).contains("named or counted: 30.").endsWith("Problems that are waiting: 91.");
        assertThat(lines(messages))
                .filteredOn(line -> line.contains("has lost all"))
                .hasSize(100)
                .doesNotHaveDuplicates();
        assertThat(messages.get(10)).endsWith("Updated public/G/app.yaml by alice from 10.0.0.7");
    }

    @Test
    void afterARestartOnlyAServiceThatServesIsResolved() {
        List<Incident.Finding> basket = List.of(Samples.outage("basket", null));
        new Member().sees(both(both(basket, application("shop", 2)), List.of(Samples.outage("orders", null))));
        serve(basket);

        assertThat(new Member().sees(List.of()))
                .containsExactly(
                        "Resolved: public/G/basket serves again.",
                        "Still down: The Dubbo application public/shop does not serve 2 of its interfaces, which are"
                                + " no longer watched. Expect no message when it returns.",
                        "Still down: public/G/orders has no serving instance, and is no longer watched. Expect no"
                                + " message when it returns.");
    }

    @Test
    void aLostMajorityEndsOnceAfterItsReporterHasRestarted() {
        Member survivor = new Member();
        Incident.Finding lost = Incident.Finding.of(
                "no-majority",
                Reason.NO_MAJORITY.critical("a:8848", Map.of("needed", 2, "total", 3)),
                List.of("b:8848", "c:8848"));
        for (int i = 0; i < 7; i++) {
            survivor.ofMember.add(List.of(lost), 0);
        }
        assertThat(lines(survivor.read(false))).contains("Missing members: b:8848, c:8848");

        assertThat(new Member().sees(List.of())).containsExactly("Resolved: a:8848 reaches a majority again.");
        assertThat(new Member().sees(List.of())).isEmpty();
    }

    @Test
    void aLimitThatFillsAgainAfterAMinuteWithRoomIsAnnouncedAgainWithANewId() {
        List<Incident.Finding> nearly =
                List.of(Incident.Finding.of(Reason.ZONE_LIMIT.warning("zone-limit", Map.of("used", 17, "max", 20))));
        List<Incident.Finding> full =
                List.of(Incident.Finding.of(Reason.ZONE_LIMIT.critical("zone-limit", Map.of("used", 20, "max", 20))));
        String failing = "Problem: A limit is full, and calls that need more room fail now."
                + " Zones: 20 of at most 20. At the limit, new ones are refused.";
        Member member = new Member();
        assertThat(member.sees(nearly)).first().asString().startsWith("Problem: Zones: 17 of at most 20.");
        assertThat(member.sees(full)).first().isEqualTo(failing);

        member.poll(6, nearly);
        assertThat(member.read(true)).isEmpty();
        assertThat(member.sees(full)).as("after less than a minute").isEmpty();

        assertThat(member.sees(nearly)).isEmpty();
        assertThat(member.sees(full)).first().isEqualTo(failing);

        assertThat(member.sees(nearly)).isEmpty();
        Member next = new Member();
        assertThat(next.sees(full)).first().isEqualTo(failing);

        Member last = new Member();
        last.poll(1, nearly);
        assertThat(last.read(true)).isEmpty();
        assertThat(last.sees(full))
                .as("a new leader has seen no minute with room")
                .isEmpty();
        assertThat(last.sees(List.of())).containsExactly("Resolved: The limit on zones has room again.");
        assertThat(ids).hasSize(6).doesNotHaveDuplicates();
    }

    @Test
    void aDamagedFileStopsNoMessage() throws IOException {
        Files.writeString(dataDir.resolve("notified.json"), "{\"ops\":[{");

        assertThat(new Member().sees(List.of(Samples.outage("orders", null)))).hasSize(1);
    }

    @Test
    void whatVersion140HasStoredIsContinued() {
        store.apply(new AdminCommand.SetSwitch(ClusterSwitches.NOTIFY_CURSORS, """
                {"ops":{"createdMillis":1,"greeted":true,"lastId":0,"sinceMillis":1,"afterGap":false,"unknownSinceMillis":0}}"""));
        store.apply(new AdminCommand.SetSwitch(ClusterSwitches.NOTIFY_PROBLEMS, """
                {"ops":[{"kind":"service-down","names":["public","G","orders"],"severity":"critical","sinceMillis":1}]}"""));
        serving.add(new ServiceKey("public", "G", "orders"));
        Member member = new Member();

        assertThat(member.progress.status(CHAT).lastMessageMillis()).isNull();
        assertThat(member.sees(List.of())).containsExactly("Resolved: public/G/orders serves again.");
        assertThat(new Member().progress.status(CHAT).lastMessageMillis()).isEqualTo(1_000);
    }
}
