package io.registry.server.console;

import static io.registry.server.core.CoreFixture.instance;
import static io.registry.server.core.CoreFixture.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.CoreFixture;
import io.registry.server.http.SearchTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // on manual time every stage is complete when the call returns
class HostsTest {

    private final CoreFixture core = new CoreFixture();

    @Test
    void pagesMissNoHostBehindThoseThatAreHiddenOrDoNotMatch() {
        core.start(List.of());
        for (int i = 1; i <= 200; i++) {
            register(i % 40 == 0 ? "shown" : "hidden", "10.0.0." + i);
        }
        register("shown", "FD00::7");

        assertThat(all(key -> key.name().equals("shown")))
                .containsExactly("10.0.0.40", "10.0.0.80", "10.0.0.120", "10.0.0.160", "10.0.0.200", "FD00::7");
        assertThat(all(any -> true, "0.0.19"))
                .isEqualTo(IntStream.concat(IntStream.of(19), IntStream.range(190, 200))
                        .mapToObj(i -> "10.0.0." + i)
                        .toList());
        assertThat(all(any -> true, "00::")).containsExactly("FD00::7");
    }

    private void register(String name, String ip) {
        core.operators.instances().register(CoreFixture.CALLER, service(name), instance(ip, 80));
    }

    private List<String> all(Predicate<ServiceKey> visible, String... terms) {
        List<String> found = new ArrayList<>();
        for (String after = ""; after != null; ) {
            Hosts page = Hosts.find(core.services, visible, new SearchTerms(List.of(terms)), after, 2);
            page.hosts().forEach(row -> found.add(row.ip()));
            after = page.next();
        }
        return found;
    }
}
