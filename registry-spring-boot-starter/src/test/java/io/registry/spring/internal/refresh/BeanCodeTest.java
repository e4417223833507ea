package io.registry.spring.internal.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class BeanCodeTest {

    record Shop(int limit) {}

    record Keeper(Shop shop) {}

    /** Tools that encrypt an application leave such files, and decrypt them only when a class is loaded. */
    @Test
    void aBeanWithAGarbledClassFileMayHaveCopied() {
        Shop shop = new Shop(1);
        Keeper keeper = new Keeper(shop);
        assertThat(new BeanCode(keeper).mayCopyFrom(shop, null, null)).isFalse();

        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(new ClassLoader(original) {
            @Override
            public InputStream getResourceAsStream(String name) {
                return new ByteArrayInputStream(new byte[4]);
            }
        });
        try {
            assertThat(new BeanCode(keeper).mayCopyFrom(shop, null, null)).isTrue();
        } finally {
            thread.setContextClassLoader(original);
        }
    }
}
