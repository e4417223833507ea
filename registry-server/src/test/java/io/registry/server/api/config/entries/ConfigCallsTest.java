package io.registry.server.api.config.entries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.api.config.ConfigFixture;
import io.registry.server.api.config.archives.ConfigArchive;
import io.registry.server.core.config.Draft;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosRoutes;
import io.registry.server.http.PageBody;
import io.registry.server.http.Params;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import io.registry.server.http.Route;
import io.registry.server.http.Routes;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What HTTP calls store and audit when the log fails, or an entry predates a rule. */
class ConfigCallsTest {
    private static final String V1 = "/v1/cs/configs";
    private static final String ENTRY = "dataId=a&group=G";
    private static final ConfigKey KEY = new ConfigKey("", "G", "a");

    private final ConfigFixture member = new ConfigFixture();
    private final List<String> audited = new ArrayList<>();
    private final Routes routes = NacosRoutes.open();

    ConfigCallsTest() {
        member.routes(event -> {
                    RegistryEvent.Operated write = (RegistryEvent.Operated) event;
                    audited.add(write.action() + " " + write.detail());
                })
                .addTo(routes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "DELETE"})
    void writeThatMayStillCommitIsAudited(String method) {
        call(method, V1, ENTRY + "&content=x");
        member.logInOrder = false;

        assertThatThrownBy(() -> call(method, V1, ENTRY + "&content=y")).isInstanceOf(RegistryException.class);

        assertThat(audited)
                .containsExactly(
                        method + " " + V1 + " " + KEY, method + " " + V1 + " outcome unknown: NO_LEADER " + KEY);
    }

    @Test
    void writeThatCertainlyFailedIsNotAudited() {
        member.publish("a");

        assertThatThrownBy(() -> call("POST", V1, ENTRY)).isInstanceOf(RegistryException.class);
        assertThatThrownBy(() -> call("POST", "/v3/admin/cs/config", ENTRY + "&content=x&casMd5=other"))
                .isInstanceOf(RejectedRequest.class);

        assertThat(audited).isEmpty();
    }

    @Test
    void coreRejectsAnInvalidEntryName() {
        assertThatThrownBy(() -> member.publish("a/b")).hasMessageContaining("dataId");

        assertThat(member.store.state().configuration()).isEmpty();
    }

    @Test
    void storedKeyThatFitsNoHeaderIsLeftOutOfItAndStaysEditable() {
        String key = "ключ";
        member.store.apply(new ConfigCommand.PutConfig(
                KEY, new ConfigEntry("x", "md5", "text", key, "", 1, 1, 1), Precondition.ANY));

        assertThat(call("GET", V1, ENTRY).headers()).containsKey("Content-MD5").doesNotContainKey("Encrypted-Data-Key");
        // The console sends the key back with every edit, and an import brings it back from an export.
        call("POST", V1, ENTRY + "&content=y&encryptedDataKey=" + URLEncoder.encode(key, StandardCharsets.UTF_8));
        assertThat(ConfigArchive.read(
                                call("GET", V1, "exportV2=true").head(),
                                "",
                                member.configuration.checks()::check,
                                false)
                        .entries()
                        .values())
                .extracting(Draft::text, Draft::encryptedDataKey)
                .containsExactly(tuple("y", key));
    }

    @Test
    void pageOfTooManyBytesIsRejectedAsInvalid() {
        ConfigEntry entry = new ConfigEntry("x".repeat(PageBody.BYTES_MAX / 2), "md5", "text", "", "", 1, 1, 1);
        Stream.of("a", "b", "c")
                .forEach(name -> member.store.apply(
                        new ConfigCommand.PutConfig(new ConfigKey("", "G", name), entry, Precondition.ANY)));

        assertThatThrownBy(() -> call("GET", V1, "search=blur&pageSize=1000"))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_PARAMETER))
                .hasMessageContaining("smaller pageSize");
    }

    private Response call(String method, String path, String query) {
        Route route = Objects.requireNonNull(routes.find(method, path));
        return route.handler()
                .handle(new HttpCall(method, path, Params.parse(query, new byte[0]), name -> null, "127.0.0.1")
                        .on(route));
    }
}
