package io.registry.junit;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A registry for the tests of a class, as a field
 *
 * <pre>{@code
 * @RegisterExtension
 * static final RegistryExtension registry = RegistryExtension.create();
 * }</pre>
 *
 * <p>or as a parameter of type {@link Registry} in any method that JUnit calls:
 *
 * <pre>{@code
 * @ExtendWith(RegistryExtension.class)
 * class OrdersTest {
 *     @Test
 *     void ordersAreFoundAgain(Registry registry) { ... }
 * }
 * }</pre>
 *
 * <p>The registry starts before the first test of the class, including nested classes, and closes after the last. A
 * non-static field gets a new registry for each test. With several registries, use the fields: a parameter would be
 * ambiguous.
 *
 * <p>Faults are not reset between the tests of a class. Classes that inherit the field and run one after another each
 * get a new registry on other ports. If they share a cached Spring context, use {@link Registry#started} instead.
 *
 * <p>Threading: as {@link Registry}. Classes and tests that run in parallel may share an extension.
 */
public final class RegistryExtension extends Registry
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {

    private final ReentrantLock usersLock = new ReentrantLock();

    /** The ids of the running classes and tests. The first starts the registry and the last closes it. */
    private final Set<String> users = new HashSet<>();

    /** For {@code @ExtendWith}. Use {@link #create} for a field. */
    public RegistryExtension() {
        this(List.of());
    }

    private RegistryExtension(List<String> settings) {
        super(settings);
    }

    /**
     * Creates an extension with custom server settings.
     *
     * @param settings server arguments such as {@code --registry.push.gather=100ms}, except ports, address and data
     *     directory
     * @throws IllegalArgumentException if a setting is malformed or reserved
     */
    public static RegistryExtension create(String... settings) {
        return new RegistryExtension(List.of(settings));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context.getUniqueId());
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context.getUniqueId());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context.getUniqueId());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context.getUniqueId());
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Registry.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return this;
    }

    private void enter(String user) {
        usersLock.lock();
        try {
            if (users.isEmpty()) {
                start();
            }
            users.add(user);
        } finally {
            usersLock.unlock();
        }
    }

    private void leave(String user) {
        usersLock.lock();
        try {
            // JUnit runs the after callbacks even if the start failed; that user was never added.
            if (users.remove(user) && users.isEmpty()) {
                close();
            }
        } finally {
            usersLock.unlock();
        }
    }
}
