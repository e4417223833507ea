package io.registry.server.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With several forks, Surefire runs JUnit once per class. Only the session's store outlives such a run. */
@ExtendWith(SharedServer.class)
@Tag("node")
class SharedServerTest {

    private final TestServer ofConstructor;
    private @Nullable Object ofSession;

    @RegisterExtension
    final BeforeEachCallback lookup =
            context -> ofSession = context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedServer.class))
                    .get(TestServer.class);

    SharedServerTest(TestServer server) {
        ofConstructor = server;
    }

    @Test
    void theServerBelongsToTheLauncherSession(TestServer server) {
        assertThat(server).isSameAs(ofConstructor).isSameAs(ofSession);
    }
}
