package io.registry.server.mirror.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.query.Paging;
import io.registry.server.http.PeerJson;
import io.registry.server.http.SearchTerms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerdictTest {

    @Test
    void reportOfAnOlderMemberSaysWhatItOmits() {
        ReportRoutes.Part older = new PeerJson().read("""
                {"settings":{"servers":["127.0.0.1:8848"],"direction":"both","namespaces":[]},
                "link":{"member":"127.0.0.1:8858","state":"current"},
                "findings":{"comparedMillis":1,"states":{}},"omitted":false}""", ReportRoutes.Part.class);

        Verdict move = ReportRoutes.report(
                        List.of(older), new Findings.Query(null, null, null, SearchTerms.NONE, new Paging(1, 1)), true)
                .move();

        assertThat(move.safe()).isTrue();
        assertThat(move.notCompared()).extracting(Verdict.Obstacle::reason).contains("older-member");
    }

    @Test
    void remarksCountAllButNameOnlyTen() {
        Remarks remarks = new Remarks();
        IntStream.range(0, 1_000).forEach(number -> remarks.add(Remark.ENTRIES_STALE, "entry" + number));

        Verdict.Obstacle stale = remarks.onMove().reasons().get(0);

        assertThat(stale.count()).isEqualTo(1_000);
        assertThat(stale.examples()).hasSize(10).startsWith("entry0");
    }

    @Test
    void consoleHasTheTextOfEveryRemark() throws IOException {
        String texts = Files.readString(Path.of("src/main/resources/console/lang/en/mirror.js"));

        assertThat(Remark.values())
                .allSatisfy(remark ->
                        assertThat(texts).contains("'obstacle." + remark + "'", remark.text.replace("%d", "{0}")));
    }
}
