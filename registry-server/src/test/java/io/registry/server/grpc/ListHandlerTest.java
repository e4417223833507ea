package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.proto.payload.ServiceListRequest;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.ServiceMetadata;
import io.registry.server.core.service.ServiceCatalog;
import org.junit.jupiter.api.Test;

class ListHandlerTest {

    @Test
    void aPageIsNoLongerThanClientsTake() {
        CoreFixture core = new CoreFixture();
        String name = "n".repeat(500);
        for (int i = 0; i < 21_000; i++) {
            ServiceKey service = new ServiceKey("public", "G", name + i);
            core.services.changed(
                    core.store.apply(new PersistentCommand.PutService(service, ServiceMetadata.plain(false))));
        }
        ListHandler list = new ListHandler(new ServiceCatalog(core.services));

        assertThatThrownBy(() -> list.handle(request(Integer.MAX_VALUE)))
                .isInstanceOf(RegistryException.class)
                .hasMessageMatching("names of this page: \\d+ characters \\(expected: at most 10485760, such as by a"
                        + " smaller pageSize\\)");
        assertThat(list.handle(request(20_000)).bodyLength()).isGreaterThan(10_000_000);
    }

    private static ServiceListRequest request(int pageSize) {
        return new ServiceListRequest("public", "", "G", 1, pageSize);
    }
}
