package io.registry.client.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.api.select.Outliers;
import io.registry.client.Transport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plain Java reports its calls, and the client's choice follows. */
class OutlierChoiceTest {

    private final SimFixture sim = new SimFixture();

    /** Returns the port that a call went to. Calls to port 1 fail. */
    private static int call(NamingService naming) {
        Instance chosen = naming.selectOneHealthyInstance("s");
        try (Outliers.Call call = naming.outliers("s").begin(chosen.address())) {
            if (chosen.port() == 1) {
                call.failed("status 500");
            } else {
                call.succeeded();
            }
        }
        return chosen.port();
    }

    @Test
    void anInstanceWhoseCallsFailIsNoLongerChosenButStaysListed() {
        NamingService naming = sim.client(Transport.GRPC);
        naming.batchRegisterInstance(
                "s", "", List.of(Instance.of("10.1.0.1", 1), Instance.of("10.1.0.1", 2), Instance.of("10.1.0.1", 3)));

        assertThat(Stream.generate(() -> call(naming)).limit(100)).contains(1);

        assertThat(Stream.generate(() -> call(naming)).limit(100)).containsOnly(2, 3);
        assertThat(naming.selectInstances("s", true)).hasSize(3);
    }
}
