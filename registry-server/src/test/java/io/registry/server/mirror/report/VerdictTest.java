package io.registry.server.mirror.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerdictTest {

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
