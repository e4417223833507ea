package io.registry.server.boot;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.config.MeterFilter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.registry.server.auth.Principal;
import io.registry.server.core.command.Readiness;
import io.registry.server.http.Routes;
import io.registry.server.http.servlet.ActuatorGuard;
import io.registry.server.http.servlet.ApiServlet;
import io.registry.server.http.servlet.ExtraConnector;
import io.registry.server.http.servlet.ForwardedFor;
import io.registry.server.http.servlet.MalformedRequests;
import io.registry.server.http.servlet.ResponseHeaders;
import io.registry.server.http.servlet.RootRedirect;
import io.registry.server.http.servlet.TomcatProtocol;
import io.registry.server.http.servlet.UnreadBodies;
import io.registry.server.metrics.VisibleSeries;
import io.registry.server.net.ip.IpNetworks;
import io.registry.server.peer.http.DatumServlet;
import io.registry.server.settings.RegistryProperties;
import io.registry.server.settings.Settings;
import io.registry.server.settings.StartupException;
import io.registry.server.settings.TlsSettings;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.catalina.connector.Connector;
import org.apache.tomcat.util.descriptor.web.LoginConfig;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.GracefulShutdownResult;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.WebServerException;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.filter.RequestContextFilter;

/** All that Spring does for a {@link RegistryNode}: it supplies the settings, Tomcat, and the actuator's endpoints. */
@Configuration(proxyBeanMethods = false)
class WebEdge {

    @Bean(destroyMethod = "stop")
    RegistryNode node(
            ConfigurableEnvironment environment,
            MeterRegistry meters,
            ApplicationContext context,
            LifecycleProperties lifecycle,
            LoggingSystem logging)
            throws IOException {
        Settings settings = Settings.of(environment);
        RegistryProperties properties = RegistryProperties.read(settings);
        TomcatPort port = new TomcatPort(
                (WebServerApplicationContext) context,
                settings.label("server.port"),
                properties.port(),
                lifecycle.getTimeoutPerShutdownPhase());
        return RegistryNode.create(
                properties,
                meters,
                port,
                context.getBean(ProcessOutput.class),
                (logger, level) -> logging.setLogLevel(logger, LogLevel.valueOf(level.name())));
    }

    @Bean
    NodeLifecycle nodeLifecycle(RegistryNode node, ApplicationContext context) {
        return new NodeLifecycle(node, (WebServerApplicationContext) context);
    }

    @Bean
    Routes routes(RegistryNode node) {
        return node.web().routes();
    }

    @Bean
    ServletRegistrationBean<ApiServlet> apiServlet(RegistryNode node) {
        ApiServlet servlet = node.web().servlet();
        ServletRegistrationBean<ApiServlet> registration =
                new ServletRegistrationBean<>(servlet, servlet.mappings().toArray(String[]::new));
        registration.setName("api");
        registration.setLoadOnStartup(1);
        return registration;
    }

    /** The HTTP transport between members. While it is disabled, the API servlet answers its path as unknown. */
    @Bean
    ServletRegistrationBean<DatumServlet> datumServlet(RegistryNode node) {
        ServletRegistrationBean<DatumServlet> registration =
                new ServletRegistrationBean<>(node.web().datum(), DatumServlet.PATH);
        registration.setName("datum");
        registration.setEnabled(node.properties().peersOverHttp());
        return registration;
    }

    @Bean
    HealthIndicator registryHealthIndicator(RegistryNode node) {
        Readiness readiness = node.web().readiness();
        return () -> readiness.isReady()
                ? Health.up().build()
                : Health.outOfService().withDetail("status", readiness.status()).build();
    }

    /** Part of the liveness probe: only a restart frees a loop that stays stuck. */
    @Bean
    HealthIndicator loopHealthIndicator(RegistryNode node) {
        return () -> (node.web().isLoopStuck().getAsBoolean() ? Health.down() : Health.up()).build();
    }

    @Bean
    TomcatServletWebServerFactory httpPorts(RegistryNode node) {
        return new HttpPorts(node.properties().extraPorts(), node.web().capacity());
    }

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> tomcat(RegistryNode node) {
        return factory -> {
            factory.setProtocol(TomcatProtocol.class.getName());
            factory.addConnectorCustomizers(connector -> {
                ((TomcatProtocol) connector.getProtocolHandler())
                        .limit(node.web().capacity());
                // Tomcat would block a thread while a form arrives. The API servlet reads forms itself.
                connector.setParseBodyMethods("");
            });
            // Without a login configuration, Tomcat passes every request through an authenticator that checks nothing.
            factory.addContextCustomizers(context -> context.setLoginConfig(new LoginConfig()));
            factory.addEngineValves(
                    new ResponseHeaders(node.web().run()),
                    node.web().requests(),
                    new UnreadBodies(),
                    new MalformedRequests(),
                    new ExtraConnector.Guard(),
                    new RootRedirect(factory.getContextPath()));
            IpNetworks proxies = IpNetworks.of(node.properties().access().trustedProxies());
            if (!proxies.isEmpty()) {
                factory.addEngineValves(new ForwardedFor(proxies));
            }
            TlsSettings tls = node.properties().tls();
            if (tls.http()) {
                Ssl ssl = Ssl.forBundle(TlsCertificates.BUNDLE);
                ssl.setClientAuth(tls.clientAuth() ? Ssl.ClientAuth.NEED : Ssl.ClientAuth.NONE);
                factory.setSsl(ssl);
            }
            factory.setSslBundles(node.web().tls().bundles());
        };
    }

    @Bean
    RequestContextFilter requestContextFilter() {
        return new RequestContextFilter();
    }

    /** The filter serves beans that live as long as a request, and there are none. */
    @Bean
    FilterRegistrationBean<RequestContextFilter> noRequestContext(RequestContextFilter filter) {
        FilterRegistrationBean<RequestContextFilter> registration = new FilterRegistrationBean<>(filter);
        registration.setEnabled(false);
        return registration;
    }

    /** Authorizes the actuator's endpoints. */
    @Bean
    FilterRegistrationBean<ActuatorGuard> actuatorGuard(RegistryNode node) {
        FilterRegistrationBean<ActuatorGuard> registration = new FilterRegistrationBean<>(
                new ActuatorGuard(node.web().auth(), node.web().capacity().permits()));
        registration.addServletNames("dispatcherServlet");
        return registration;
    }

    /** The node is looked up late, because it needs the meters. */
    @Bean
    PrometheusRegistry prometheusRegistry(ObjectProvider<RegistryNode> node) {
        return new VisibleSeries(service -> {
            RequestAttributes request = RequestContextHolder.getRequestAttributes();
            return request != null
                    && request.getAttribute(ActuatorGuard.CALLER, RequestAttributes.SCOPE_REQUEST)
                            instanceof Principal caller
                    && node.getObject().web().policy().mayMeasure(caller, service);
        });
    }

    /** Micrometer describes all its other metrics. */
    @Bean
    MeterFilter sessionDescriptions() {
        return new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                String help = "Always 0, because the server keeps no HTTP sessions.";
                return id.getName().startsWith("tomcat.sessions.")
                        ? new Meter.Id(id.getName(), Tags.of(id.getTags()), id.getBaseUnit(), help, id.getType())
                        : id;
            }
        };
    }

    /** Parameters that cannot be decoded are the caller's mistake; the servlet of the probes would answer with 500. */
    @Bean
    FilterRegistrationBean<Filter> malformedParameters() {
        FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
            try {
                request.getParameterMap();
            } catch (IllegalStateException e) {
                ((HttpServletResponse) response).setStatus(HttpServletResponse.SC_BAD_REQUEST);
                return;
            }
            chain.doFilter(request, response);
        });
        registration.addServletNames("dispatcherServlet");
        return registration;
    }

    /**
     * Starts the node before Spring would open Tomcat's port, and stops it before Spring would close it. The node so
     * decides the whole order, and Spring's own steps find their work done.
     */
    static final class NodeLifecycle implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {

        private final RegistryNode node;
        private final WebServerApplicationContext context;
        private volatile boolean running;

        NodeLifecycle(RegistryNode node, WebServerApplicationContext context) {
            this.context = context;
            this.node = node;
        }

        @Override
        public int getPhase() {
            return 0;
        }

        @Override
        public void start() {
            try {
                node.start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            running = true;
            int port = Objects.requireNonNull(context.getWebServer()).getPort();
            StartLines.serving(node, port, context.getBean(ServletContext.class).getContextPath());
        }

        @Override
        public void onApplicationEvent(ContextClosedEvent event) {
            stop();
        }

        @Override
        public void stop() {
            running = false;
            node.stop();
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    private record TomcatPort(WebServerApplicationContext context, String setting, int port, Duration drainTimeout)
            implements RegistryNode.HttpPort {

        @Override
        public void open() {
            // Spring would say so only after the start, which lasts until this node is a member of its cluster.
            AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
            try {
                Objects.requireNonNull(context.getWebServer()).start();
            } catch (WebServerException e) {
                throw NestedExceptionUtils.getRootCause(e) instanceof SocketException
                        ? StartupException.cannotOpen(setting, port, e)
                        : e;
            }
        }

        @Override
        public void endKeepAlive() {
            TomcatWebServer server = (TomcatWebServer) Objects.requireNonNull(context.getWebServer());
            for (Connector connector : server.getTomcat().getService().findConnectors()) {
                ((TomcatProtocol) connector.getProtocolHandler()).setMaxKeepAliveRequests(1);
            }
        }

        @Override
        public void close() {
            WebServer tomcat = Objects.requireNonNull(context.getWebServer());
            StopSteps.await("finish the HTTP requests", drainTimeout, () -> {
                CompletableFuture<GracefulShutdownResult> drained = new CompletableFuture<>();
                tomcat.shutDownGracefully(drained::complete);
                return drained;
            });
            tomcat.stop();
        }
    }
}
