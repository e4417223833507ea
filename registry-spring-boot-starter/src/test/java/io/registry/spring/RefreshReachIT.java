package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/** A change reaches beans and contexts that get their values in indirect ways. */
@Tag("spring")
class RefreshReachIT extends WithImports {

    private static final String ORDERS = "orders.properties";

    static class Rate {
        private volatile int value;

        public int getValue() {
            return value;
        }

        public void setValue(int value) {
            this.value = value;
        }
    }

    static class Cached {
        private final Environment environment;
        private String value = "";

        Cached(Environment environment) {
            this.environment = environment;
        }

        synchronized String value() {
            if (value.isEmpty()) {
                value = environment.getProperty("rate.value", "unset");
            }
            return value;
        }
    }

    @Configuration
    static class Indirect {

        @Bean
        @ConfigurationProperties("rate")
        Rate rate() {
            return new Rate();
        }

        @Bean
        @RefreshScope
        Rate byExpression(@Value("#{@rate.value}") int value) {
            Rate copy = new Rate();
            copy.setValue(value);
            return copy;
        }

        @Bean
        @RefreshScope
        Rate byMethodCall() {
            Rate copy = new Rate();
            copy.setValue(rate().getValue());
            return copy;
        }

        @Bean
        @RefreshScope
        Cached cached(Environment environment) {
            return new Cached(environment);
        }
    }

    @ConfigurationProperties("wired")
    static class Wired implements EnvironmentAware {
        @Autowired
        @Nullable
        Shop shop;

        @Value("${fallback:7}")
        volatile int count;

        volatile String label = "";
        private String prefix = "";

        @Override
        public void setEnvironment(Environment environment) {
            prefix = environment.getProperty("prefix", "");
        }

        public void setCount(int count) {
            this.count = count;
        }

        public void setName(String name) {
            label = prefix + name + Objects.requireNonNull(shop).limit;
        }

        public String getName() {
            return label.replaceAll("^#|\\d+$", "");
        }
    }

    static class Connection extends Rate implements AutoCloseable {
        volatile boolean closed;

        @Override
        public void close() {
            closed = true;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Connections {
        final List<Connection> opened = new CopyOnWriteArrayList<>();

        @Bean
        @ConfigurationProperties("connection")
        Connection connection() {
            Connection connection = new Connection();
            opened.add(connection);
            return connection;
        }
    }

    @ConfigurationProperties("global")
    static class Global {
        static final AtomicReference<String> TITLE = new AtomicReference<>("");

        public void setTitle(String title) {
            TITLE.set(title);
        }
    }

    private App startWith(Class<?> beans, String text) {
        publish(ORDERS, text);
        return start(application -> application.addPrimarySources(List.of(beans)), "registry:" + ORDERS);
    }

    /** Publishes a text, and expects it to be applied. */
    private void change(App app, String text) {
        int before = logs.with(ORDERS + " has changed").size();
        publish(ORDERS, text);
        await(
                text,
                () -> logs.with(ORDERS + " has changed").size() > before
                        || !app.heldBack().equals("nothing"));
        assertThat(app.heldBack()).isEqualTo("nothing");
    }

    @Test
    void scopedBeansFollowThroughExpressionsMethodCallsAndLateReads() {
        App app = startWith(Indirect.class, "rate.value=1");
        Cached cached = app.context().getBean(Cached.class);
        assertThat(cached.value()).isEqualTo("1");

        change(app, "rate.value=2");

        assertThat(Stream.concat(
                        Stream.of("byExpression", "byMethodCall")
                                .map(name -> app.context().getBean(name, Rate.class))
                                .map(rate -> String.valueOf(rate.getValue())),
                        Stream.of(cached.value())))
                .containsExactly("2", "2", "2");
    }

    @Test
    void aPropertiesBeanWithInjectedFieldsFollows() {
        App app = startWith(Wired.class, "prefix=#\nwired.name=a\nwired.count=1");

        change(app, "prefix=#\nwired.name=b");

        Wired wired = app.context().getBean(Wired.class);
        assertThat(wired.label).isEqualTo("#b0");
        assertThat(wired.count).isEqualTo(7);
    }

    @Test
    void aValueFieldOfAPropertiesBeanFollowsItsKey() {
        App app = startWith(Wired.class, "fallback=1");

        change(app, "fallback=2");

        assertThat(app.context().getBean(Wired.class).count).isEqualTo(2);
    }

    @Test
    void aRejectedTextDoesNotStayInAStaticField() {
        App app = startWith(Global.class, "global.title=old");

        publish(ORDERS, "global.title=new\nsize=many");
        app.awaitHeldBack("rejected");

        assertThat(Global.TITLE).hasValue("old");
    }

    @Test
    void theCopyOfACloseablePropertiesBeanIsClosed() {
        App app = startWith(Connections.class, "connection.value=1");
        Connection connection = app.context().getBean(Connection.class);

        change(app, "connection.value=2");
        publish(ORDERS, "connection.value=many");
        app.awaitHeldBack("rejected");

        assertThat(connection.getValue()).isEqualTo(2);
        assertThat(app.context().getBean(Connections.class).opened)
                .filteredOn(each -> !each.closed)
                .containsExactly(connection);
    }

    @Test
    void aChildContextFollowsChangedAndRemovedKeys() {
        App app = startWith(Global.class, "poolSize=1\ngone=1");
        try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
            child.setParent(app.context());
            child.refresh();

            change(app, "poolSize=2\n#---\nnewKey=3");

            assertThat(List.of("poolSize", "gone", "newKey"))
                    .map(new App(child)::get)
                    .containsExactly("2", "unset", "3");
        }
    }

    @Test
    void anImportInAFileThatAnArgumentNamesWorksWithSpringCloudsBootstrap() throws IOException {
        publish(ORDERS, "shop.limit=1");
        Path file = Files.writeString(directory.resolve("shop.yaml"), "spring.config.import: registry:" + ORDERS);

        App app = start("", "spring.cloud.bootstrap.enabled=true", "spring.config.additional-location=file:" + file);
        change(app, "shop.limit=2");

        assertThat(app.shop().limit).isEqualTo(2);
    }

    @Test
    void beansNeverGetTheRawFormOfValuesThatAWrapperRewrites() {
        publish("secrets.properties", "shop.items=ENC(a)");
        publish(ORDERS, "shop.limit=1");
        App app = start(
                application -> application.addInitializers(context -> {
                    MutablePropertySources sources = context.getEnvironment().getPropertySources();
                    String name = "registry:DEFAULT_GROUP/secrets.properties";
                    sources.replace(name, new MapPropertySource(name, Map.of("shop.items", "plain")));
                }),
                "registry:secrets.properties,registry:" + ORDERS);

        change(app, "shop.limit=2");
        assertThat(app.shop().items).containsExactly("plain");

        publish("secrets.properties", "shop.items=ENC(b)");
        app.awaitHeldBack("another library");
        assertThat(app.shop().items).containsExactly("plain");
    }

    @Test
    void aliasesThatExpandTooFarAreMalformed() {
        publish("orders.yaml", "few: &few 1\nshop.limit: *few");
        App app = start("registry:orders.yaml");
        StringBuilder text = new StringBuilder("level0: &level0 [a, b]\n");
        for (int level = 1; level <= 16; level++) {
            text.append("level%d: &level%1$d [*level%d, *level%2$d]\n".formatted(level, level - 1));
        }

        publish("orders.yaml", text.toString());

        await("an outcome", () -> !app.heldBack().equals("nothing") || app.shop().limit != 1);
        assertThat(app.heldBack()).contains("malformed", "aliases");
    }

    private static String doubling(String keys, String named) {
        return IntStream.rangeClosed(1, 60)
                .mapToObj(level -> keys + level + "=" + ("${" + named + (level - 1) + ":}").repeat(2) + "\n")
                .collect(Collectors.joining());
    }

    @Test
    void placeholdersThatExpandTooFarAreMalformedAlsoAtARestart() {
        App app = startWith(Global.class, "shop.limit=1");

        publish(ORDERS, doubling("a", "a") + "spring.config.import=${a60}");

        app.awaitHeldBack("malformed: registry:DEFAULT_GROUP/orders.properties: placeholders");
        stop(app, ORDERS, "shop.limit=1");
        assertThat(start("registry:" + ORDERS).shop().limit).isEqualTo(1);
    }

    @Test
    void placeholdersThatExpandTooFarAcrossEntriesAreRejectedUntilEitherChanges() {
        String imports = "registry:shared.properties,optional:registry:" + ORDERS;
        publish("shared.properties", doubling("a", "b"));
        App app = start(imports);

        publish(ORDERS, doubling("b", "a") + "shop.limit=2${b60}");

        app.awaitHeldBack("rejected");
        assertThat(app.heldBack()).contains("placeholders that expand too far");
        assertThatThrownBy(() -> start(imports)).hasMessageContaining("placeholders that expand too far");
        publish("shared.properties", "other=1");
        await("applied", () -> app.shop().limit == 2);
    }

    @Test
    void anImportWhosePlaceholdersExpandTooFarAcrossEntriesFailsTheStart() {
        publish("shared.properties", doubling("a", "b"));
        publish(ORDERS, doubling("b", "a") + "spring.config.import=${b60}");

        assertThatThrownBy(() -> start("registry:shared.properties,registry:" + ORDERS))
                .hasMessageContaining("placeholders that expand too far");
    }

    @Test
    void aPlaceholderFollowsAnOverrideInAnotherSpelling() {
        String base = "max-size=1\nshop.limit=${max-size}\n#---\n";
        App app = startWith(Global.class, base + "maxSize=2");
        assertThat(app.shop().limit).isEqualTo(2);

        change(app, base + "maxSize=3");

        assertThat(app.shop().limit).isEqualTo(3);
    }

    @Test
    void aChildContextGetsAChangeThatCameDuringItsStart() {
        App app = startWith(Global.class, "poolSize=1");
        try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
            child.setParent(app.context());
            change(app, "poolSize=2");
            child.refresh();
            assertThat(new App(child).get("poolSize")).isEqualTo("2");

            change(app, "poolSize=3");

            assertThat(new App(child).get("poolSize")).isEqualTo("3");
        }
    }

    @Test
    void aChildContextFollowsTheOrderOfNestedImports() {
        publish("a.properties", "winner=a");
        publish("b.properties", "winner=b");
        App app = startWith(Global.class, "spring.config.import=registry:a.properties,registry:b.properties");
        try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
            child.setParent(app.context());
            child.refresh();

            change(app, "spring.config.import=registry:b.properties,registry:a.properties");

            assertThat(new App(child).get("winner")).isEqualTo("a");
        }
    }

    @Test
    void aChangeIsTakenBackIfAListenerThrowsAnError() {
        App app = startWith(Global.class, "shop.limit=1");
        app.context().addApplicationListener(event -> {
            if (event instanceof EnvironmentChangeEvent && app.shop().limit == 2) {
                throw new NoClassDefFoundError();
            }
        });

        publish(ORDERS, "shop.limit=2");

        app.awaitHeldBack("NoClassDefFoundError");
        assertThat(app.shop().limit).isEqualTo(1);
    }
}
