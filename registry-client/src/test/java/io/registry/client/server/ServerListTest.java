package io.registry.client.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServerListTest {

    @Test
    void findsTheTargetOfAMigrationInAnySpelling() {
        ServerAddress named = ServerAddress.parse("Reg_1");
        ServerAddress second = ServerAddress.parse("[::1]:8858");
        ServerList list = new ServerList(List.of(named, ServerAddress.parse("[::1]:8848"), second), 0);

        assertThat(list.find("reg_1", "8848")).isEqualTo(named);
        assertThat(list.find("[0:0:0:0:0:0:0:1]", "8858")).isEqualTo(second);
        assertThat(list.find("[::2]", "8858")).isNull();
    }
}
