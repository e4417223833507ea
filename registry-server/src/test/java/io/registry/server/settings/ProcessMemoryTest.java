package io.registry.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessMemoryTest {

    private static final long MB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"616, 1024", "1230, 2048", "256, 570", "3072, 4096", "6144, 24576"})
    void aHeapThatLeavesEnoughCausesNoWarning(long heap, long limit) {
        assertThat(memory(heap, limit).warning()).isEmpty();
    }

    @Test
    void aWarningNamesALimitAndAHeapThatEachEndIt() {
        assertThat(memory(500, 550).warning().orElseThrow())
                .contains("550 MB", "500 MB")
                .endsWith("(expected: at least 875 MB for this heap, or at most -Xmx240m)");
        assertThat(memory(500, 875).warning()).isEmpty();
        assertThat(memory(500, 874).warning()).isPresent();
        assertThat(memory(240, 550).warning()).isEmpty();
        assertThat(memory(241, 550).warning()).isPresent();
    }

    @Test
    void noHeapIsAdvisedForALimitThatIsTooLowForAny() {
        assertThat(memory(120, 200).warning().orElseThrow()).endsWith("(expected: at least 400 MB for this heap)");
    }

    @ParameterizedTest
    @CsvSource({"512, 24576, 128", "1228, 2048, 256", "608, 1100, 90", "608, 1024, 38", "496, 550, 31"})
    void largeMessagesInFlightTakeOnlyWhatTheLimitLeaves(long heap, long limit, long inFlight) {
        assertThat(memory(heap, limit).grpcInFlight()).isEqualTo(inFlight * MB);
    }

    private static ProcessMemory memory(long heap, long limit) {
        return new ProcessMemory(new HeapShares(heap * MB), limit * MB);
    }
}
