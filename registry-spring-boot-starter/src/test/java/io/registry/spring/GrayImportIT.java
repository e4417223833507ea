package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpMethod;

/** Imported entries under a gray release. */
@Tag("spring")
class GrayImportIT extends WithImports {

    private static final String IMPORT = "registry:shop.properties";

    private void gray(HttpMethod method, String path, String more) {
        SharedRegistry.administer(
                method,
                "/cs/config/gray" + path + "?dataId=shop.properties&groupName=DEFAULT_GROUP&grayName=trial&namespaceId="
                        + namespace + more);
    }

    private void release(int limit) {
        gray(HttpMethod.PUT, "", "&labels=track=canary&content=shop.limit=" + limit);
    }

    @Test
    void aLabelledApplicationStartsWithTheGrayTextAndFollowsItsRelease() throws IOException {
        publish("shop.properties", "shop.limit=1");
        release(2);
        Path local = Files.writeString(directory.resolve("local.properties"), "registry.client.labels.track=canary");
        App canary = start(IMPORT, "spring.config.additional-location=" + local.toUri());
        App stable = start(IMPORT);
        assertThat(canary.shop().limit).isEqualTo(2);
        assertThat(stable.shop().limit).isEqualTo(1);

        gray(HttpMethod.DELETE, "", "");
        await("taken back", () -> canary.shop().limit == 1);
        release(3);
        await("released again", () -> canary.shop().limit == 3);
        gray(HttpMethod.POST, "/promote", "");
        await("promoted", () -> stable.shop().limit == 3);
        publish("shop.properties", "shop.limit=3\nlast=true");

        assertChanges(canary, 2);
        assertChanges(stable, 1);
    }

    /** Waits for the last edit, and counts the changes of the limit before it. */
    private static void assertChanges(App app, int count) {
        var changes = app.context().getBean(Application.class).changes;
        await("the last edit", () -> changes.contains(Set.of("last")));
        assertThat(changes).filteredOn(Set.of("shop.limit")::equals).hasSize(count);
    }
}
