package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class InstanceListTest {

    @Test
    void aScanFindsInstancesProbesAndTime() {
        int probe = InstanceList.FIRST_PROBE + 3;

        InstanceList list = scan("{" + hosts(70_000, probe, 0, 255) + ",\"lastRefTime\":1798278493000}");

        Fingerprint inAnotherOrder =
                Fingerprint.EMPTY.with(0).with(255).with(70_000).with(probe);
        assertThat(list.fingerprint()).isEqualTo(inAnotherOrder);
        assertThat(list.probes()).containsExactly(probe);
        assertThat(list.lastRefTime()).isEqualTo(1_798_278_493_000L);
    }

    @Test
    void theTimeMayPrecedeTheInstances() {
        assertThat(scan("{\"lastRefTime\":7," + hosts(1, 2) + "}").lastRefTime())
                .isEqualTo(7);
    }

    @Test
    void aListMayBeEmpty() {
        assertThat(scan("{" + hosts() + ",\"lastRefTime\":7}").fingerprint()).isEqualTo(Fingerprint.EMPTY);
    }

    @Test
    void aResponseWithoutAListFailsTheScan() {
        assertThatThrownBy(() -> scan("{\"resultCode\":200}")).hasMessage("a list of instances has no lastRefTime");
    }

    @Test
    void otherInstancesWithTheSameSumHaveAnotherFingerprint() {
        assertThat(Fingerprint.EMPTY.with(1).with(4)).isNotEqualTo(Fingerprint.ofRange(2, 4));
    }

    @Test
    void aNeedleFindsWhatIndexOfFindsWithinTheRange() {
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            String text = Integer.toBinaryString(random.nextInt() | 1 << 31);
            String sought = Integer.toBinaryString(random.nextInt(64));
            int from = random.nextInt(16);
            int to = from + random.nextInt(17);

            int at = text.substring(0, to).indexOf(sought, from);
            assertThat(new Needle(sought).after(text.getBytes(UTF_8), from, to))
                    .isEqualTo(at < 0 ? -1 : at + sought.length());
        }
    }

    private static String hosts(int... instances) {
        return Arrays.stream(instances)
                .mapToObj(InstanceList::address)
                .map(ip -> "{\"instanceId\":\"" + ip + "#80\",\"ip\":\"" + ip + "\",\"ipDeleteTimeout\":30000}")
                .collect(joining(",", "\"hosts\":[", "]"));
    }

    private static InstanceList scan(String json) {
        return InstanceList.scan(json.getBytes(UTF_8), 0, json.length());
    }
}
