package io.registry.server.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.InstanceKey;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.ClientKind;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.server.core.client.ClientData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedAddressesTest {

    private static final InstanceKey ADDRESS = new InstanceKey("10.0.0.1", 80, "DEFAULT");
    private static final NodeId MEMBER = new NodeId("a");

    @ParameterizedTest
    @CsvSource({
        "1_10.0.0.1_1, 2_10.0.0.1_2, CONNECTION, WITHDRAWN",
        "1_10.0.0.1_1, heartbeats, BEAT, FORGOTTEN",
        "1_10.0.0.1_1, b.1.1_mirror_x, CONNECTION, FORGOTTEN",
        "a.1.1_mirror_x, b.1.1_mirror_x, CONNECTION, WITHDRAWN"
    })
    void onlyASuccessorGivesItsCauseToAnExpiredRecord(String old, String newer, ClientKind kind, Cause shown) {
        PublishedAddresses addresses = new PublishedAddresses();
        addresses.add(ADDRESS);
        addresses.add(ADDRESS);

        assertThat(addresses.remove(ADDRESS, record(newer, kind, 2), Cause.WITHDRAWN))
                .isNull();
        assertThat(addresses.remove(ADDRESS, record(old, ClientKind.CONNECTION, 1), Cause.FORGOTTEN))
                .isEqualTo(shown);
    }

    private static DistroRecord<ClientData> record(String client, ClientKind kind, long time) {
        Version version = new Version(time, time, 0, MEMBER, 1);
        return new DistroRecord<>(new ClientId(client), kind, MEMBER, 1, version, ClientData.EMPTY, Cause.PUBLISHED);
    }
}
