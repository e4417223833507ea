package io.registry.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.client.NamingFactory;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Where the extension stands, and how long its registry lives. */
@Tag("sdk")
class RegistryExtensionIT {

    @RegisterExtension
    static final RegistryExtension FIRST = RegistryExtension.create();

    @RegisterExtension
    static final RegistryExtension SECOND = RegistryExtension.create("--registry.limits.instances=1");

    @Test
    void twoRegistriesShareNoInstances() {
        try (NamingService first = NamingFactory.createNamingService(FIRST.clientProperties());
                NamingService second = NamingFactory.createNamingService(SECOND.clientProperties())) {
            first.registerInstance("orders", "10.0.0.1", 1);
            second.registerInstance("orders", "10.0.0.2", 2);

            assertThat(first.getAllInstances("orders")).extracting(Instance::ip).containsExactly("10.0.0.1");
            assertThat(second.getAllInstances("orders"))
                    .extracting(Instance::ip)
                    .containsExactly("10.0.0.2");
        }
    }

    @Test
    void settingsArrive() {
        try (NamingService second = NamingFactory.createNamingService(SECOND.clientProperties())) {
            second.registerInstance("one", "10.0.0.2", 2);

            assertThatThrownBy(() -> second.registerInstance("too-many", "10.0.0.3", 3))
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("expected: at most 1");
        }
    }

    @Test
    void nothingOfTheServerIsOnTheClassPath() {
        ClassLoader classes = getClass().getClassLoader();

        assertThat(classes.getResource("io/registry/junit/registry-server.jar")).isNotNull();
        assertThat(classes.getResource("BOOT-INF/classes")).isNull();
        assertThat(classes.getResource("io/registry/server/boot/RegistryServer.class"))
                .isNull();
        assertThat(classes.getResource("org/springframework/boot/loader/launch/JarLauncher.class"))
                .isNull();
    }

    /** Of classes that run at once: JUnit calls afterAll for the first as well, though it has no registry. */
    @Test
    @Tag("long")
    void aFailedStartEndsNoOtherRegistry() {
        try (RegistryExtension shared = RegistryExtension.create()) {
            String jar = System.getProperty(ServerJar.PROPERTY);
            System.setProperty(ServerJar.PROPERTY, "missing.jar");
            try {
                assertThatThrownBy(() -> shared.beforeAll(contextOf("first"))).hasMessageContaining("missing.jar");
            } finally {
                if (jar == null) {
                    System.clearProperty(ServerJar.PROPERTY);
                } else {
                    System.setProperty(ServerJar.PROPERTY, jar);
                }
            }
            shared.beforeAll(contextOf("second"));

            shared.afterAll(contextOf("first"));

            assertThat(shared.isRunning()).isTrue();
            shared.afterAll(contextOf("second"));
            assertThat(shared.isRunning()).isFalse();
        }
    }

    /** Returns the context of a class, of which the extension needs to know no more than which one it is. */
    private static ExtensionContext contextOf(String className) {
        return (ExtensionContext) Proxy.newProxyInstance(
                ExtensionContext.class.getClassLoader(),
                new Class<?>[] {ExtensionContext.class},
                (context, method, arguments) -> {
                    if (method.getName().equals("getUniqueId")) {
                        return "[class:" + className + "]";
                    }
                    throw new UnsupportedOperationException(method.toString());
                });
    }

    @Nested
    class InANestedClass {

        @Test
        void theOuterRegistriesAreRunning() {
            assertThat(FIRST.isRunning()).isTrue();
            assertThat(SECOND.isRunning()).isTrue();
        }
    }

    /** One registry for each test. */
    @Nested
    class InAFieldThatIsNotStatic {

        private static final Set<Long> PROCESSES = new HashSet<>();

        @RegisterExtension
        final RegistryExtension registry = RegistryExtension.create();

        @BeforeAll
        static void noneIsSeen() {
            PROCESSES.clear();
        }

        @Test
        void aTestGetsItsOwnRegistry() {
            assertNew();
        }

        @Test
        void anotherTestGetsItsOwnRegistry() {
            assertNew();
        }

        private void assertNew() {
            assertThat(registry.isRunning()).isTrue();
            assertThat(PROCESSES)
                    .allSatisfy(each -> assertThat(ProcessHandle.of(each)).isEmpty());
            assertThat(PROCESSES.add(registry.pid())).isTrue();
        }
    }
}
