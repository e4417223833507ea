package io.registry.server.http.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.http.Response;
import io.registry.server.http.servlet.ResponseBudget.Reservation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResponseBudgetTest {

    private final AtomicLong nanos = new AtomicLong();
    private final LongAdder rejected = new LongAdder();
    private final List<String> cutOff = new ArrayList<>();

    /** What the container holds for each connection comes to the answers, 16 KB of long ones. */
    private final ResponseBudget budget = new ResponseBudget(240_000, rejected, nanos::get);

    private static byte[] bytes(int length) {
        return new byte[length];
    }

    private boolean admits(Response response) {
        return budget.take(response, () -> cutOff.add("another")) != null;
    }

    private Reservation reserve(String reader, Response response) {
        return Objects.requireNonNull(budget.take(response, () -> cutOff.add(reader)), reader);
    }

    @Test
    void aSlowReaderIsCutOffOnlyAfterItsGraceAndWhenItsMemoryIsNeeded() {
        Reservation slow = reserve("slow", Response.json(bytes(100_000)));
        nanos.addAndGet(ResponseBudget.GRACE.toNanos() - 1);
        assertThat(admits(Response.json(bytes(100_000)))).isFalse();
        nanos.incrementAndGet();
        reserve("small", Response.json(bytes(20_000))).release();
        assertThat(cutOff).isEmpty();

        reserve("next", Response.json(bytes(100_000)));

        assertThat(cutOff).containsExactly("slow");
        assertThat(rejected.sum()).isEqualTo(2);
        slow.release();
        assertThat(admits(Response.json(bytes(100_000))))
                .as("released only once")
                .isFalse();
    }

    @Test
    void noReaderIsCutOffInVain() {
        reserve("small", Response.json(bytes(10_000)));
        reserve("large", Response.json(bytes(60_000)));
        nanos.addAndGet(ResponseBudget.GRACE.toNanos());
        reserve("young", Response.json(bytes(20_000)));

        assertThat(admits(Response.json(bytes(200_000)))).isFalse();
        assertThat(cutOff).isEmpty();

        assertThat(admits(Response.json(bytes(60_000)))).isTrue();
        assertThat(cutOff).containsExactly("large");
    }

    @Test
    void allSlowReadersOfOneListMakeRoomForTheNext() {
        Response list = Response.shared("text/plain", bytes(100_000));
        reserve("first", list);
        reserve("second", list);
        nanos.addAndGet(ResponseBudget.GRACE.toNanos());

        assertThat(admits(Response.json(bytes(1_000_000)))).isTrue();

        assertThat(cutOff).containsExactlyInAnyOrder("first", "second");
    }

    /** 300 readers of 10 MB need four minutes on the line. Room is for 96, who try again once a second. */
    @Test
    void aCrowdThatSharesOneLineIsServedWithoutCuttingItselfOff() {
        ResponseBudget shared = new ResponseBudget(16 << 20, rejected, nanos::get);
        Response list = Response.shared("text/plain", bytes(10 << 20));
        Map<Integer, Reservation> reading = new HashMap<>();
        long[] read = new long[300];
        Set<Integer> waiting = IntStream.range(0, 300).boxed().collect(Collectors.toCollection(TreeSet::new));

        for (int second = 0; second < 400; second++) {
            for (int reader : List.copyOf(waiting)) {
                Reservation memory = shared.take(list, () -> {
                    reading.remove(reader);
                    waiting.add(reader);
                });
                if (memory != null) {
                    waiting.remove(reader);
                    reading.put(reader, memory);
                    read[reader] = 0;
                }
            }
            Map<Integer, Reservation> all = Map.copyOf(reading);
            all.forEach((reader, memory) -> {
                read[reader] += 12_000_000 / all.size();
                if (read[reader] >= list.length()) {
                    reading.remove(reader);
                    memory.release();
                }
            });
            nanos.addAndGet(1_000_000_000);
        }

        assertThat(waiting.size() + reading.size())
                .as("readers without the list")
                .isZero();
    }

    @Test
    void sharedBytesCountOnce() {
        byte[] shared = bytes(60_000);
        Response one = Response.json(bytes(10_000), shared, bytes(10_000));
        Response two = Response.json(bytes(10_000), shared, bytes(10_000));

        Reservation first = reserve("first", one);
        assertThat(admits(two)).isTrue();
        assertThat(admits(Response.json(bytes(10_000)))).isFalse();
        first.release();
        assertThat(admits(Response.json(bytes(40_000)))).isTrue();
        assertThat(admits(Response.json(bytes(10_000)))).isFalse();
    }

    @Test
    void sharedResponseStillCostsPerConnection() {
        Response shared = Response.json(bytes(1), bytes(60_000), bytes(1));
        int sent = 0;
        while (admits(shared)) {
            sent++;
        }

        assertThat(sent).isEqualTo(2);
    }

    @Test
    void anAnswerThatIsAloneIsSentHoweverLong() {
        Response longer = Response.json(bytes(1_000_000));

        Reservation first = reserve("first", longer);
        assertThat(admits(longer)).isFalse();
        assertThat(admits(Response.json(bytes(1)))).isFalse();
        first.release();
        assertThat(admits(Response.json(bytes(100_000)))).isTrue();
    }
}
