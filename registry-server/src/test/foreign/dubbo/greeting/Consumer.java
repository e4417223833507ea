package greeting;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/**
 * Calls the greeting, once for each line it reads: {@code hello}, or the version to call. Arguments: the registry's
 * address, and the registration mode.
 */
public final class Consumer {

    private Consumer() {}

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        boolean byApplication = args[1].equals("instance");
        boolean asItComes = args[1].equals("default");
        if (!asItComes) {
            System.setProperty(
                    "dubbo.application.service-discovery.migration",
                    byApplication ? "FORCE_APPLICATION" : "FORCE_INTERFACE");
        }
        ApplicationConfig application = new ApplicationConfig("asker");
        application.setQosEnable(false);
        RegistryConfig registry = new RegistryConfig("nacos://" + args[0]);
        if (!asItComes) {
            registry.setUseAsConfigCenter(false);
            registry.setUseAsMetadataCenter(false);
        }
        ReferenceConfig<Greeting> reference = reference(null, byApplication);
        DubboBootstrap.getInstance()
                .application(application)
                .registry(registry)
                .reference(reference)
                .start();
        Map<String, Greeting> greetings = new HashMap<>(Map.of("hello", reference.get()));
        answers.println("ok");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            try {
                Greeting greeting = greetings.computeIfAbsent(line, version -> reference(version, byApplication).get());
                answers.println("ok " + greeting.greet(line));
            } catch (RuntimeException e) {
                e.printStackTrace();
                answers.println("failed " + e.getClass().getSimpleName());
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static ReferenceConfig<Greeting> reference(String version, boolean byApplication) {
        ReferenceConfig<Greeting> reference = new ReferenceConfig<>();
        reference.setInterface(Greeting.class);
        reference.setVersion(version);
        reference.setCheck(false);
        reference.setTimeout(5000);
        reference.setRetries(0);
        if (byApplication) {
            reference.setProvidedBy("greeter");
        }
        return reference;
    }
}
