package io.registry.spring.internal.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BeanCodeTest {

    public static class Harmless {
        public void end() {}
    }

    private static boolean staysInside(Object bean) throws NoSuchMethodException {
        return new BeanCode(bean)
                .of(Stream.of(bean.getClass().getMethod("end")))
                .stayInside();
    }

    /** Tools that encrypt an application leave such files, and decrypt them only when a class is loaded. */
    @Test
    void theCallbackOfAGarbledClassFileMayReachAnything() throws Exception {
        assertThat(staysInside(new Harmless())).isTrue();

        URL classes = Harmless.class.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader garbling = new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader()) {
            @Override
            public InputStream getResourceAsStream(String name) {
                return new ByteArrayInputStream(new byte[4]);
            }
        }) {
            assertThat(staysInside(garbling.loadClass(Harmless.class.getName())
                            .getConstructor()
                            .newInstance()))
                    .isFalse();
        }
    }
}
