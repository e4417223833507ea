package io.registry.server.compat;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.registry.server.testkit.TestServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/**
 * The suite that the released clients pass, through this project's SDK: against our server, and against another server
 * of the protocol where the property {@value #OTHER_PORT} names its HTTP port on 127.0.0.1.
 */
@Tag("sdk")
class SdkContractIT {

    private static final String OTHER_PORT = "registry.other-server.port";

    @SuppressWarnings("NullAway.Init")
    private static TestServer server;

    @BeforeAll
    static void startServer() {
        server = TestServer.start();
    }

    @AfterAll
    static void endServer() {
        server.close();
    }

    @Nested
    class OurServer extends ClientContract {
        OurServer() {
            super(ClientVersion.SDK);
        }

        @Override
        TestServer server() {
            return server;
        }
    }

    @Nested
    class OtherServer extends ClientContract {
        OtherServer() {
            super(ClientVersion.SDK);
        }

        @Override
        @BeforeAll
        void startClients() {
            assumeTrue(Integer.getInteger(OTHER_PORT) != null, "needs a real Nacos at -D" + OTHER_PORT);
            super.startClients();
        }

        @Override
        @AfterAll
        void endClients() {
            if (Integer.getInteger(OTHER_PORT) != null) {
                super.endClients();
            }
        }

        @Override
        TestServer server() {
            return TestServer.elsewhere(Integer.getInteger(OTHER_PORT, 0));
        }
    }
}
