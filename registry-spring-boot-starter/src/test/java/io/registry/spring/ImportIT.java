package io.registry.spring;

import static io.registry.spring.Applications.await;
import static io.registry.spring.SharedRegistry.SERVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.ConfigService;
import io.registry.api.error.RegistryException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;

/** What an application imports at its start, and with which settings. */
@Tag("spring")
class ImportIT extends WithImports {

    @Test
    void entriesHaveThePrecedenceAndTheOriginsOfFiles() throws IOException {
        Path file = Files.writeString(directory.resolve("local.properties"), "d=file\ne=file");
        publish("orders.yaml", """
                spring.profiles.active: prod
                a: orders
                b: orders
                c: orders
                shop.items: [x, y]
                ---
                spring.config.activate.on-profile: prod
                b: document
                shop.items: [z]
                ---
                spring.config.activate.on-profile: test
                a: inactive
                """);
        publish("orders-prod.yaml", "e: profile\nf: profile");
        edit(editor -> editor.publishConfig("shared", "COMMON", "c=shared\nd=shared\ne=shared", "properties"));

        App app = start(
                "registry:orders.yaml,registry:shared?group=COMMON,optional:registry:none.yaml,file:" + file,
                "f=argument");

        assertThat(List.of("a", "b", "c", "d", "e", "f"))
                .map(app::get)
                .containsExactly("orders", "document", "shared", "file", "profile", "argument");
        assertThat(app.shop().items).containsExactly("z");
        assertThat(OriginLookup.getOrigin(
                        app.context().getEnvironment().getPropertySources().get("configurationProperties"), "b"))
                .hasToString("registry:DEFAULT_GROUP/orders.yaml - 8:4");
    }

    @Test
    void theEntryOfAProfileOverridesTheFileOfThatProfile() throws IOException {
        Files.writeString(directory.resolve("application.yaml"), "spring.config.import: registry:orders.yaml");
        Files.writeString(directory.resolve("application-prod.yaml"), "a: file\nb: file");
        publish("orders.yaml", "a: orders");
        publish("orders-prod.yaml", "b: profile");

        App app = start("", "spring.profiles.active=prod", "spring.config.location=file:" + directory + "/");

        assertThat(List.of("a", "b")).map(app::get).containsExactly("file", "profile");
    }

    @Test
    void encryptedValuesFollowChanges() {
        publish("orders.properties", "a=" + cipher("1") + "\nb=" + cipher("1"));
        App app = start("registry:orders.properties", "encrypt.key=key");

        publish("orders.properties", "a=2\nb=" + cipher("2"));
        app.awaitValue("b", "2");
        publish("orders.properties", "a=2\nb=3");
        app.awaitValue("b", "3");

        publish("orders.properties", "shop.limit=" + cipher("secret"));
        awaitLog("property=shop.limit");
        app.awaitValue("shop.limit", "unset");
    }

    @Test
    void theCloseWaitsForARunningChange() {
        publish("orders.yaml", "shop.limit: 1");
        App app = start("registry:orders.yaml");
        Thread closer = new Thread(app.context()::close);
        CompletableFuture<Boolean> stillActive = new CompletableFuture<>();
        app.context().addApplicationListener(event -> {
            if (event instanceof EnvironmentChangeEvent) {
                closer.start();
                await("the close waits or has ended", () -> !closer.isAlive() || isWaitingForTheChange(closer));
                stillActive.complete(app.context().isActive());
            }
        });

        publish("orders.yaml", "shop.limit: 2");

        assertThat(stillActive.join()).isTrue();
        await("closed", () -> !closer.isAlive());
    }

    private static boolean isWaitingForTheChange(Thread closer) {
        return Arrays.stream(closer.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("awaitChange"));
    }

    @Test
    void beansFollowChangesOfDocumentsAndEntries() {
        publish("fixed.properties", "fixed=old");
        publish("orders.yaml", "shop.limit: 1\nsize: 1\ngone: here");
        App app = start("registry:orders.yaml,registry:fixed.properties?refresh=false", "spring.profiles.active=prod");

        publish("fixed.properties", "fixed=new");
        publish("orders.yaml", """
                shop.limit: 1
                size: 2
                ---
                spring.config.activate.on-profile: prod
                shop: {limit: 2, items: [x]}
                ---
                spring.config.activate.on-profile: "!prod"
                size: 9
                """);
        awaitLog("orders.yaml has changed");
        assertThat(app.shop().limit).isEqualTo(2);
        assertThat(app.shop().items).containsExactly("x");
        assertThat(app.size()).isEqualTo(2);
        assertThat(app.get("gone")).isEqualTo("unset");
        assertThat(app.context().getBean(Application.class).changes)
                .containsExactly(
                        Set.of("size", "gone", "shop.limit", "shop.items[0]", "spring.config.activate.on-profile"));

        publish("orders.yaml", "shop.limit: 3");
        await("a document is gone", () -> app.shop().limit == 3);
        publish("orders-prod.yaml", "shop.limit: 4");
        await("a profile's entry is there", () -> app.shop().limit == 4);
        edit(editor -> editor.removeConfig("orders-prod.yaml", ""));
        await("and gone", () -> app.shop().limit == 3);

        publish("further.yaml", "further: 1");
        publish("orders.yaml", "shop.limit: 3\nspring.config.import: registry:further.yaml");
        app.awaitValue("further", "1");
        publish("further.yaml", "further: 2");
        app.awaitValue("further", "2");

        edit(editor -> editor.removeConfig("orders.yaml", ""));
        awaitLog("it was deleted");
        app.context().getBean(ContextRefresher.class).refresh();
        assertThat(app.shop().limit).isEqualTo(3);
        assertThat(app.get("fixed")).isEqualTo("old");
    }

    @Test
    void aChangeDuringTheStartIsNotMissed() {
        publish("orders.yaml", "shop.limit: 1");

        App app = start(
                application -> application.addInitializers(context -> publish("orders.yaml", "shop.limit: 2")),
                "registry:orders.yaml");

        await("changed", () -> app.shop().limit == 2);
    }

    @Test
    void aBadChangeLeavesTheOldValuesAlsoAfterRestarts() {
        String imports = "registry:orders.yaml,registry:other.yaml";
        String good = "shop.limit: 1\nsize: 1";
        publish("orders.yaml", good);
        publish("other.yaml", "other: 1");
        App app = start(imports);

        publish("orders.yaml", "shop.limit: 2\nsize: secret");
        awaitLog("NumberFormatException bean=scopedTarget.scoped");
        publish("orders.yaml", "shop.limit: secret\nsize: 2");
        awaitLog("property=shop.limit");
        publish("orders.yaml", "shop.limit: 2\nsize: secret: 2");
        awaitLog("line 2, column 13");
        publish("other.yaml", "other: 2");
        awaitLog("other.yaml has changed");
        assertThat(app.context().getBean(ContextRefresher.class).refresh()).isEmpty();
        assertThat(List.of(app.shop().limit, app.size())).containsExactly(1, 1);
        stop(app, "orders.yaml", good);

        App restarted = start(imports);
        assertThat(restarted.shop().limit).isEqualTo(1);
        assertThat(logs.with("ERROR starting with the last good text")).hasSize(1);
        stop(restarted, "orders.yaml", good);

        assertThatThrownBy(() -> start(imports, "registry.client.cache.directory=" + directory.resolve("new")))
                .hasMessageContaining("orders.yaml: ScannerException at line 2, column 13");

        SERVER.cut();
        assertThat(start(imports).shop().limit).isEqualTo(1);
        assertThat(logs.with("secret")).isEmpty();
    }

    @Test
    void anApplicationStartsFromItsDiskCopyAndCatchesUp() {
        String imports = "registry:orders.yaml,optional:registry:none.yaml";
        publish("orders.yaml", "shop.limit: 1");
        stop(start(imports, "spring.profiles.active=prod"), "orders.yaml", "shop.limit: 1");
        publish("orders.yaml", "shop.limit: 2");
        SERVER.cut();

        assertThatThrownBy(() -> start("registry:new.yaml", "registry.import.timeout=0"))
                .hasMessageContainingAll("cannot import registry:DEFAULT_GROUP/new.yaml", "no disk copy");
        App app = start(imports, "spring.profiles.active=prod");
        assertThat(app.shop().limit).isEqualTo(1);
        assertThat(logs.with("WARN no server has answered")).hasSize(1);

        SERVER.mend();
        await("caught up", () -> app.shop().limit == 2);
    }

    @Test
    void aRequiredEntryMustExistUnlessTheClientIsDisabled() {
        assertThatThrownBy(() -> start("registry:orders.yaml"))
                .isInstanceOf(ConfigDataLocationNotFoundException.class)
                .hasMessageContaining("registry:DEFAULT_GROUP/orders.yaml does not exist in namespace " + namespace);

        App app = start("registry:orders.yaml", "registry.client.enabled=false");
        assertThat(app.context().getBeanNamesForType(ConfigService.class)).isEmpty();
    }

    private App startWithProfile(String file, String... settings) throws IOException {
        Files.writeString(directory.resolve("application.properties"), "spring.config.import=registry:orders.yaml");
        Files.writeString(directory.resolve("application-prod.properties"), file);
        List<String> all = new ArrayList<>(List.of(settings));
        all.add("spring.profiles.active=prod");
        all.add("spring.config.location=file:" + directory + "/");
        return start("", all.toArray(String[]::new));
    }

    @Test
    void theImportUsesTheNamespaceAndTheCacheOfAProfile() throws IOException {
        publish("orders.yaml", "shop.limit: 1");
        Path volume = directory.resolve("volume");

        App app = startWithProfile(
                "registry.client.namespace=" + namespace + "\nregistry.client.cache.directory=" + volume,
                "registry.client.namespace=",
                "registry.client.cache.directory=");

        assertThat(app.shop().limit).isEqualTo(1);
        await("a copy", () -> Files.exists(volume.resolve(namespace).resolve("config")));
    }

    @Test
    void nothingIsReadAsPlainTextIfAProfileAsksForTls() {
        publish("orders.yaml", "shop.limit: 1");

        assertThatThrownBy(() -> startWithProfile(
                        "registry.client.tls.enabled=true",
                        "registry.import.timeout=0",
                        "registry.client.request-timeout=2s"))
                .hasMessageContaining("cannot import registry:DEFAULT_GROUP/orders.yaml");
        assertThat(directory.resolve("cache").resolve(namespace).resolve("config"))
                .doesNotExist();
    }

    @Test
    void aProfileThatDisablesTheClientEmptiesTheImports() throws IOException {
        publish("orders.yaml", "shop.limit: 1");

        assertThat(startWithProfile("registry.client.enabled=false").get("shop.limit"))
                .isEqualTo("unset");
    }

    @Test
    void connectionSettingsInAnEntryFailTheStart() {
        publish("tls.yaml", "registry.client.tls.enabled: true");
        publish("off.yaml", "registry.client.enabled: false");
        publish("namespace.yaml", "registry.client.properties.namespace: prod");
        publish("tuned.yaml", "registry.client.redo-interval: 5s");

        assertThatThrownBy(() -> start("registry:tls.yaml")).hasMessageContainingAll("[registry.tls]", "too late");
        assertThatThrownBy(() -> start("registry:off.yaml")).hasMessageContaining("registry.client.enabled is false");
        assertThatThrownBy(() -> start("registry:namespace.yaml"))
                .hasMessageContainingAll("registry.client: namespace prod at", "has used namespace " + namespace);
        start("registry:tuned.yaml");
        assertThat(logs.with("WARN ignoring client settings"))
                .singleElement()
                .asString()
                .contains("redo-interval");
    }

    @Test
    void anOptionalEntryThatCannotBeReadArrivesLater() {
        publish("orders.yaml", "shop.limit: 1");
        SERVER.cut();

        App app = start("optional:registry:orders.yaml", "registry.import.timeout=0");
        assertThat(logs.with("WARN going on without the optional registry:DEFAULT_GROUP/orders.yaml"))
                .hasSize(1);

        SERVER.mend();
        await("caught up", () -> app.shop().limit == 1);
    }

    @Test
    void aRestartInAnOutageGoesWithoutAnEntryThatWasNeverGood() {
        publish("orders.yaml", "shop.limit: 1");
        App app = start("registry:orders.yaml", "spring.profiles.active=prod");
        publish("orders-prod.yaml", "shop.limit: many");
        app.awaitHeldBack("orders-prod.yaml=rejected");
        stop(app, "orders.yaml", "shop.limit: 1");
        SERVER.cut();

        assertThat(start("registry:orders.yaml", "spring.profiles.active=prod").shop().limit)
                .isEqualTo(1);
    }

    @Test
    void encryptedValuesFollowChangesWithSpringCloudsBootstrap() {
        publish("orders.properties", "a=" + cipher("1"));
        publish("fixed.properties", "b=1");
        App app = start(
                "registry:orders.properties,registry:fixed.properties?refresh=false",
                "encrypt.key=key",
                "spring.cloud.bootstrap.enabled=true");
        assertThat(app.get("a")).isEqualTo("1");

        publish("fixed.properties", "b=2");
        publish("orders.properties", "a=" + cipher("2"));

        app.awaitValue("a", "2");
        app.context().getBean(ContextRefresher.class).refresh();
        assertThat(List.of("a", "b")).map(app::get).containsExactly("2", "1");
    }

    @Test
    void anImportInTheBootstrapFileIsReadAtTheStartAndOnRefresh() throws IOException {
        publish("a.yaml", "shop.limit: 1");
        Path file = Files.writeString(directory.resolve("bootstrap.yaml"), "spring.config.import: registry:a.yaml");

        App app = start("", "spring.cloud.bootstrap.enabled=true", "spring.cloud.bootstrap.location=file:" + file);
        assertThat(app.shop().limit).isEqualTo(1);

        publish("a.yaml", "shop.limit: 2");
        app.context().getBean(ContextRefresher.class).refresh();
        assertThat(app.shop().limit).isEqualTo(2);
    }

    @Test
    void withoutRefreshTheEnvironmentFollowsAndTheCloseEndsAll() {
        publish("orders.yaml", "shop.limit: 1");
        App app = start("registry:orders.yaml", "spring.cloud.refresh.enabled=false");
        ConfigService config = app.context().getBean(ConfigService.class);

        config.publishConfig("orders.yaml", "", "shop.limit: 2", "yaml");
        app.awaitValue("shop.limit", "2");
        assertThat(app.shop().limit).isEqualTo(1);

        app.context().close();
        assertThatThrownBy(() -> config.getConfig("orders.yaml")).isInstanceOf(RegistryException.class);
        await(
                "no thread is left",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("registry-config-refresh")));
    }
}
