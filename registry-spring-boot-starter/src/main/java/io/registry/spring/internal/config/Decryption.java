package io.registry.spring.internal.config;

import io.registry.spring.internal.PropertyValues;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.bootstrap.encrypt.AbstractEnvironmentDecrypt;
import org.springframework.cloud.bootstrap.encrypt.KeyProperties;
import org.springframework.cloud.bootstrap.encrypt.RsaProperties;
import org.springframework.cloud.bootstrap.encrypt.TextEncryptorUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.security.crypto.encrypt.TextEncryptor;

/**
 * Decrypts <code>{cipher}</code> values as Spring Cloud does at a start. Needs spring-cloud-context.
 *
 * <p>If another library rewrites values by wrapping the property sources, a change of an entry with such values is
 * rejected until a restart. The first such value of an entry reaches beans as written.
 */
final class Decryption {

    private static final String SOURCE = AbstractEnvironmentDecrypt.DECRYPTED_PROPERTY_SOURCE_NAME;

    private Decryption() {}

    /**
     * Replaces the source of the plain values, which hides all others.
     *
     * @param beans may have an encryptor for an application without {@code encrypt.*} keys
     */
    static void renew(MutablePropertySources sources, @Nullable BeanFactory beans) {
        if (sources.contains(SOURCE)) {
            // It keeps its place, since a source that moves is missing for a moment.
            sources.replace(SOURCE, new MapPropertySource(SOURCE, Map.of()));
        }
        if (!PropertyValues.of(sources).anyStartsWith(AbstractEnvironmentDecrypt.ENCRYPTED_PROPERTY_PREFIX)) {
            sources.remove(SOURCE);
            return;
        }
        Binder binder = new Binder(
                ConfigurationPropertySources.from(sources), new PropertySourcesPlaceholdersResolver(sources));
        if (binder.bind("spring.cloud.decrypt-environment-post-processor.enabled", Boolean.class)
                .orElse(true)) {
            var plain = new SystemEnvironmentPropertySource(SOURCE, new Cipher().plain(sources, binder, beans));
            if (sources.contains(SOURCE)) {
                sources.replace(SOURCE, plain);
            } else {
                sources.addFirst(plain);
            }
        }
    }

    /** Loaded only for encrypted values, since an application may lack spring-security-crypto. */
    private static final class Cipher extends AbstractEnvironmentDecrypt {

        Map<String, Object> plain(MutablePropertySources sources, Binder binder, @Nullable BeanFactory beans) {
            KeyProperties keys = binder.bindOrCreate(KeyProperties.PREFIX, KeyProperties.class);
            setFailOnError(keys.isFailOnError());
            TextEncryptor encryptor = TextEncryptorUtils.keysConfigured(keys)
                    ? TextEncryptorUtils.createTextEncryptor(
                            keys, binder.bindOrCreate(RsaProperties.PREFIX, RsaProperties.class))
                    : Optional.ofNullable(beans)
                            .map(factory ->
                                    factory.getBeanProvider(TextEncryptor.class).getIfUnique())
                            .orElseGet(TextEncryptorUtils.FailsafeTextEncryptor::new);
            return decrypt(encryptor, sources);
        }
    }
}
