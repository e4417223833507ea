package io.registry.server.boot;

import io.registry.server.eureka.EurekaFeature;
import io.registry.server.http.servlet.ExtraConnector;
import io.registry.server.http.servlet.ExtraPort;
import io.registry.server.http.servlet.HttpCapacity;
import io.registry.server.http.servlet.PrefixAlias;
import io.registry.server.settings.StartupException;
import java.net.SocketException;
import java.util.List;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Connector;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.core.NestedExceptionUtils;

/** Makes a Tomcat whose {@link ExtraPort}s have the address, timeouts, bounds and TLS of the main port. */
final class HttpPorts extends TomcatServletWebServerFactory {

    private final List<ExtraConnector> extras;
    private final HttpCapacity capacity;

    HttpPorts(List<ExtraPort> ports, HttpCapacity capacity) {
        this.extras = ports.stream().map(HttpPorts::connector).toList();
        this.capacity = capacity;
    }

    /** Spring calls this for the main port only. */
    @Override
    protected void customizeConnector(Connector main) {
        super.customizeConnector(main);
        // Eureka's clients know no context path, also on the main port.
        PrefixAlias.install(main, "", RegistryNode.CONTEXT_PATH, List.of(EurekaFeature.PREFIX));
        for (ExtraConnector extra : extras) {
            super.customizeConnector(extra);
            extra.configure(capacity);
            // Otherwise Tomcat only logs why the port did not open.
            extra.setThrowOnFailure(true);
            addAdditionalConnectors(extra);
        }
    }

    private static ExtraConnector connector(ExtraPort extra) {
        return new ExtraConnector(extra, RegistryNode.CONTEXT_PATH) {
            /** Spring would report the failure as one of the main port. */
            @Override
            protected void startInternal() throws LifecycleException {
                try {
                    super.startInternal();
                } catch (LifecycleException e) {
                    if (NestedExceptionUtils.getRootCause(e) instanceof SocketException) {
                        throw StartupException.cannotOpen(extra.setting(), extra.port(), e);
                    }
                    throw e;
                }
            }
        };
    }
}
