package io.registry.server.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.cli.Shell;
import io.registry.server.cli.shell.ServerOptions;
import io.registry.server.compat.driver.Host;
import io.registry.server.testkit.Administrator;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Applications with nacos-client 2.5 and 1.4, and an operator. All of them know only one member. */
final class Neighbours implements AutoCloseable {

    private static final Duration WAIT_MAX = Duration.ofSeconds(30);
    private static final List<Host> STEADY = List.of(Host.of("127.3.1.1", 80), Host.of("127.3.1.2", 80));

    final TestServer member;
    private final String group;
    private final List<NacosClient> clients;
    private final DrivenProcess configuration;
    private final Shell operator;
    private int rounds;

    /** The password of {@code user} is its name. */
    Neighbours(TestServer member, String user) {
        this.member = member;
        group = "at" + member.port();
        String[] login = {"username=" + user, "password=" + user};
        clients = List.of(
                NacosClient.start(ClientVersion.V2_5, member.address(), login),
                NacosClient.start(ClientVersion.V1_4, member.address(), login));
        configuration = NacosClient.startConfig(ClientVersion.V2_5, member.address(), login);
        operator = new Shell(
                Map.of(ServerOptions.SERVER, member.address(), ServerOptions.PASSWORD, Administrator.PASSWORD));
    }

    /** Each client registers an instance that must stay, and a subscriber records every list of them. */
    void start() {
        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).register(group, "steady", STEADY.get(i));
        }
        NacosClient subscriber = clients.get(0);
        Await.until(
                "both instances",
                WAIT_MAX,
                () -> subscriber.query(group, "steady", "").size() == 2);
        subscriber.subscribe(group, "steady", "", "steady");
        configuration.call("listen", "flag", group);
    }

    /** Makes each kind of call once, and fails if one does. */
    void work(String hostToDrain) {
        Host changing = Host.of("127.3.1.3", 1 + ++rounds);
        for (NacosClient client : clients) {
            client.register(group, "changing", changing);
            assertThat(client.select(group, "steady", "", true)).hasSize(2);
            client.deregister(group, "changing", changing);
        }
        String text = "round: " + rounds;
        assertThat(configuration.call("typed", "flag", group, text, "yaml")).containsExactly("true");
        assertThat(configuration.call("get", "flag", group)).containsExactly(text);
        Await.until(
                "the listener has " + text,
                WAIT_MAX,
                () -> configuration.events("flag").contains(List.of(text)));
        operator.ok("drain", hostToDrain);
        operator.ok("undrain", hostToDrain);
        assertThat(member.isReady()).as("%s is ready", member.address()).isTrue();
    }

    void assertNothingWasLost() {
        assertThat(clients.get(0).lists("steady"))
                .isNotEmpty()
                .allSatisfy(list -> assertThat(list).hasSize(2).allMatch(Host::healthy));
    }

    String status() {
        return operator.run("status").out();
    }

    @Override
    public void close() {
        clients.forEach(NacosClient::close);
        configuration.close();
    }
}
