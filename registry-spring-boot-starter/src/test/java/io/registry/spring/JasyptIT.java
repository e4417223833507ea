package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Changes under a stand-in for jasypt-spring-boot, which wraps every property source. Its cipher is Base64. */
@Tag("spring")
class JasyptIT extends WithImports {

    private static final String ORDERS = "orders.properties";

    public static final class Converter {
        public void convertPropertySources(MutablePropertySources sources) {
            for (PropertySource<?> source : sources) {
                if (source instanceof EnumerablePropertySource<?> listed && !(source instanceof Wrapper)) {
                    sources.replace(source.getName(), new Wrapper(listed));
                }
            }
        }
    }

    private static final class Wrapper extends EnumerablePropertySource<EnumerablePropertySource<?>> {
        Wrapper(EnumerablePropertySource<?> wrapped) {
            super(wrapped.getName(), wrapped);
        }

        @Override
        public String[] getPropertyNames() {
            return source.getPropertyNames();
        }

        @Override
        public @Nullable Object getProperty(String key) {
            Object value = source.getProperty(key);
            return value instanceof String text && text.startsWith("ENC(")
                    ? new String(
                            Base64.getDecoder().decode(text.substring(4, text.length() - 1)), StandardCharsets.UTF_8)
                    : value;
        }
    }

    private static String encrypted(String plain) {
        return "ENC(" + Base64.getEncoder().encodeToString(plain.getBytes(StandardCharsets.UTF_8)) + ")";
    }

    private App startWith(String text) {
        publish(ORDERS, text);
        return start(
                application -> application.addInitializers(context -> context.addBeanFactoryPostProcessor(beans -> {
                    Converter converter = new Converter();
                    beans.registerSingleton("encryptablePropertySourceConverter", converter);
                    converter.convertPropertySources(context.getEnvironment().getPropertySources());
                })),
                "registry:" + ORDERS);
    }

    @Test
    void beansGetFirstAndChangedSecretsDecrypted() {
        App app = startWith("size=1");

        for (int size : List.of(2, 3)) {
            publish(ORDERS, "shop.items=" + encrypted("item" + size) + "\nsize=" + encrypted("" + size));

            await("applied", () -> app.size() == size);
            assertThat(app.shop().items).containsExactly("item" + size);
        }
    }

    @Test
    void wrappedDocumentsAndNestedImportsAreRemoved() {
        publish("nested.properties", "nested=1");
        App app = startWith("spring.config.import=registry:nested.properties\n#---\nsecond=1");

        publish(ORDERS, "size=2");

        await("applied", () -> app.size() == 2);
        assertThat(List.of("nested", "second")).map(app::get).containsOnly("unset");
    }

    @Test
    void onlyANewUndecryptableValueHoldsTheEntryBack() {
        App app = startWith("unused=ENC(?)");
        publish(ORDERS, "unused=ENC(?)\nsize=2");
        await("applied", () -> app.size() == 2);

        publish(ORDERS, "token=ENC(?)\nsize=3");

        app.awaitHeldBack("cannot read or decrypt token");
        assertThat(app.size()).isEqualTo(2);
    }

    @Test
    void aChangeOfTheEncryptorsSettingsIsHeldBack() {
        App app = startWith("size=1");

        publish(ORDERS, "jasypt.encryptor.algorithm=PBEWithMD5AndDES\nsize=2");

        app.awaitHeldBack("jasypt.encryptor.* changes only with a restart");
        assertThat(app.size()).isEqualTo(1);
    }
}
