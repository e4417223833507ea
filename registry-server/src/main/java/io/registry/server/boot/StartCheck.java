package io.registry.server.boot;

import io.registry.server.settings.Machine;
import io.registry.server.settings.ProcessMemory;
import io.registry.server.settings.RegistryProperties;
import io.registry.server.settings.SecretText;
import io.registry.server.settings.Settings;
import io.registry.server.settings.SpringSettings;
import io.registry.server.settings.StartupException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Validates the settings before anything is built, and derives Spring's web server properties from them. */
final class StartCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryServer.class);

    private static final String CONTEXT_PATH = "server.servlet.context-path";

    private final String[] args;

    StartCheck(String[] args) {
        this.args = args.clone();
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        checkArguments();
        ConfigurableEnvironment environment = event.getEnvironment();
        Settings settings = Settings.withNacosVariables(environment, Machine::local);
        RegistryProperties properties = RegistryProperties.read(settings);
        checkBindable(settings, properties.address());
        checkTemporaryDirectory();
        List<String> ofSpring =
                SpringSettings.filter(environment, properties.tls().http());
        if (!RegistryServer.isGeneratingBeans()) {
            StartLines.starting();
            settings.translated().forEach((name, origin) -> LOG.info("as in Nacos: {} from {}", name, origin));
            settings.warnings().forEach(LOG::warn);
            ofSpring.forEach(LOG::warn);
            OpenFiles.warning(properties).ifPresent(LOG::warn);
            ProcessMemory.ofThisJvm(properties.heap()).warning().ifPresent(LOG::warn);
            checkContextPath(environment.getProperty(CONTEXT_PATH, ""));
        }
        Map<String, Object> derived = new HashMap<>();
        derived.put("server.port", properties.port());
        derived.put("server.address", properties.address().getHostAddress());
        derived.put("server.tomcat.max-http-form-post-size", properties.limits().httpBodyBytes());
        derived.put("server.tomcat.max-swallow-size", properties.limits().httpBodyBytes());
        environment.getPropertySources().addFirst(new MapPropertySource("derived from the settings", derived));
    }

    private static void checkContextPath(String path) {
        // As Spring reads it.
        if (!path.strip().replaceFirst("/$", "").equals(RegistryNode.CONTEXT_PATH)) {
            LOG.warn(
                    "{}: {} (expected: {}, which members and the commands of the jar call)",
                    CONTEXT_PATH,
                    path,
                    RegistryNode.CONTEXT_PATH);
        }
    }

    private void checkArguments() {
        for (int i = 0; i < args.length; i++) {
            if (args[i].startsWith("--")) {
                continue;
            }
            String rule = "--name=value, or first of all a command that --help lists";
            if (i == 0) {
                throw new StartupException(
                        "argument: " + SecretText.unknownName(args[i]) + " (expected: " + rule + ")");
            }
            // Without this argument, which may be a secret or the rest of one.
            String name = SecretText.unknownName(args[i - 1].replaceFirst("(?s)=.*", ""));
            throw new StartupException(
                    args[i - 1].contains("=")
                            ? "argument: the one after " + name + " (expected: " + rule
                                    + "; quotes around a value with spaces)"
                            : "argument: " + name + " and a space (expected: " + name + "=VALUE)");
        }
    }

    /** Tomcat needs it, and would fail with a stack trace. */
    private static void checkTemporaryDirectory() {
        Path directory = Path.of(System.getProperty("java.io.tmpdir"));
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new StartupException(
                    "java.io.tmpdir: " + directory + " (expected: a directory that this user may write to)");
        }
    }

    /** All ports share the address, so a failure at any one of them would name the wrong setting. */
    private static void checkBindable(Settings settings, InetAddress address) {
        if (address.isMulticastAddress()) {
            throw settings.refusal("server.address", address.getHostAddress(), Settings.OWN_ADDRESS);
        }
        try (Socket probe = new Socket()) {
            probe.bind(new InetSocketAddress(address, 0));
        } catch (IOException e) {
            throw settings.refusal(
                    "server.address", address.getHostAddress(), Settings.OWN_ADDRESS + "; " + e.getMessage());
        }
    }

    @Override
    public int getOrder() {
        // After the property files are read and logging is set up.
        return Ordered.LOWEST_PRECEDENCE;
    }
}
