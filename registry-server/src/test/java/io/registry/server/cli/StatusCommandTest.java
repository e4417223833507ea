package io.registry.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.shell.Table;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusCommandTest {

    private static final long EARLY = 1_800_000_000_000L;
    private static final long LATE = 1_900_000_000_000L;

    @Test
    void theTargetsOfNotificationsAreListed() throws IOException {
        String summary = """
                {"code":0,"data":{"notificationTargets":[{"name":"ops","format":"feishu","lastMessageMillis":1800000000000},
                {"name":"audit","format":"json"}]}}""";
        assertThat(status(summary))
                .containsPattern("Notifications to ops \\(feishu\\): last message at 2027-01-1\\d \\d\\d:\\d\\d:00")
                .contains("Notifications to audit (json): no message is on record");
    }

    @Test
    void aServerWithoutBackupsAndTlsGetsNoLine() throws IOException {
        assertThat(linesFor("{'address':'a','figures':{'version':'2.0.0'}}")).isEmpty();
    }

    @Test
    void aSingleServerIsNotNamed() throws IOException {
        assertThat(linesFor(member("a", EARLY, LATE)))
                .containsExactly(
                        "Latest scheduled backup: " + Table.time(EARLY), "Certificate expiry: " + Table.time(LATE));
    }

    @Test
    void aScheduleMayHaveNoBackupYet() throws IOException {
        assertThat(linesFor("{'address':'a','figures':{'latestBackupMillis':0}}"))
                .containsExactly("Latest scheduled backup: none yet");
    }

    @Test
    void aClusterShowsItsNewestBackupAndItsFirstExpiry() throws IOException {
        assertThat(linesFor(
                        member("a", 0, LATE), member("b", LATE, LATE), member("c", EARLY, EARLY), "{'address':'d'}"))
                .containsExactly(
                        "Latest scheduled backup: " + Table.time(LATE) + ", on b",
                        "Certificate expiry: " + Table.time(EARLY) + ", first on c; unknown for d");
    }

    private static String member(String address, long backupMillis, long expiryMillis) {
        return "{'address':'" + address + "','figures':{'latestBackupMillis':" + backupMillis
                + ",'certificateExpiresAtMillis':" + expiryMillis + "}}";
    }

    /** Returns what follows "nothing is wrong". */
    private static List<String> linesFor(String... members) throws IOException {
        String summary = "{'code':0,'data':{'members':[" + String.join(",", members) + "]}}";
        return status(summary.replace('\'', '"')).lines().skip(1).toList();
    }

    private static String status(String summary) throws IOException {
        try (Stub server = new Stub(exchange -> RecordedNacos.send(
                exchange, 200, exchange.getRequestURI().getPath().endsWith("/summary") ? summary : "{\"data\":[]}"))) {
            return Shell.at(server.address()).ok("status");
        }
    }
}
