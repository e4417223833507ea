package io.registry.server.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.api.config.archives.ConfigArchive;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosRoutes;
import io.registry.server.http.Params;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads on a member that has not caught up with the Raft log, or does so during the read. */
class ConfigCatchUpTest {
    private static final ConfigKey KEY = new ConfigKey("", "G", "a");

    private final ConfigFixture member = new ConfigFixture();

    @ParameterizedTest
    @CsvSource({"/v1/cs/configs, export=true", "/v1/cs/configs, exportV2=true", "/v3/admin/cs/config/export, ''"})
    void exportIsRefusedUntilTheMemberHasCaughtUp(String path, String query) {
        Routes routes = NacosRoutes.open();
        member.routes(event -> {}).addTo(routes);
        Route route = Objects.requireNonNull(routes.find("GET", path));
        Handler export = route.handler();
        HttpCall call =
                new HttpCall("GET", path, Params.parse(query, new byte[0]), name -> null, "127.0.0.1").on(route);
        member.publish("a");

        member.complete = () -> false;
        assertThatThrownBy(() -> export.handle(call))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_LEADER));

        member.complete = () -> true;
        assertThat(ConfigArchive.read(export.handle(call).head(), "", (key, draft) -> {}, false)
                        .entries())
                .containsOnlyKeys(KEY);
    }

    @Test
    void entryThatArrivesDuringAReadIsFound() {
        member.complete = this::catchUp;

        assertThat(member.configuration.get(KEY)).isNotNull();
    }

    @Test
    void entryThatArrivesDuringAListingIsListed() {
        member.complete = this::catchUp;

        assertThat(member.configuration.all()).containsOnlyKeys(KEY);
    }

    private boolean catchUp() {
        member.publish(KEY.dataId());
        return true;
    }
}
