package io.registry.server.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A small application as users write them, against libraries that must not come near our own. Its sources are below
 * {@code src/test/foreign}; it is compiled by the test that runs it.
 */
final class ForeignApplication {

    private static final Path SOURCES = Path.of("src", "test", "foreign");
    private static final Path CLASSES = Path.of("target", "foreign");

    /** Finds the Java client and its libraries in a class path. */
    private static final Pattern CLIENT =
            Pattern.compile("registry-(api|proto|client)\\b|io.grpc|io.perfmark|com.google");

    private final String name;
    private final String classPath;

    /** Gives the further JVM options of the next process. */
    private final Supplier<List<String>> options;

    private ForeignApplication(String name, String classPath, Supplier<List<String>> options) {
        this.name = name;
        this.classPath = classPath;
        this.options = options;
    }

    /**
     * Compiles the sources of that name.
     *
     * @param dependencies what they use, as {@link MavenArtifacts#classPath} takes it
     */
    static ForeignApplication compile(String name, String release, String dependencies) {
        String jars = MavenArtifacts.classPath(name + "-" + release, dependencies);
        Path classes = CLASSES.resolve(name + "-" + release).resolve("classes").toAbsolutePath();
        compile(SOURCES.resolve(name), classes, "-cp", jars);
        return new ForeignApplication(name, classes + File.pathSeparator + jars, List::of);
    }

    private static void compile(Path directory, Path classes, String... more) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8);
                Stream<Path> all = Files.walk(directory)) {
            Files.createDirectories(classes);
            List<Path> sources =
                    all.filter(file -> file.toString().endsWith(".java")).toList();
            StringWriter messages = new StringWriter();
            List<String> options =
                    new ArrayList<>(List.of("--release", "17", "-parameters", "-proc:none", "-d", classes.toString()));
            options.addAll(List.of(more));
            if (!compiler.getTask(messages, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call()) {
                throw new IllegalStateException("not compiled: " + directory + "\n" + messages);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Adds our starter and client. The starter's tests need the server, so it is built later, and compiled here.
     *
     * @param optionalJars what the starter needs only to compile
     */
    ForeignApplication withStarter(Path classes, String optionalJars) {
        Path main = Path.of("..", "registry-spring-boot-starter", "src", "main").toAbsolutePath();
        String libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(CLIENT.asPredicate())
                .collect(Collectors.joining(File.pathSeparator, classPath + File.pathSeparator, ""));
        String optional = "../registry-grpc-resolver/src/main/java";
        String all = libraries + File.pathSeparator + optionalJars;
        compile(main.resolve("java"), classes, "-cp", all, "-sourcepath", optional, "-implicit:none");
        return new ForeignApplication(
                name,
                String.join(
                        File.pathSeparator,
                        libraries,
                        classes.toString(),
                        main.resolve("resources").toString()),
                options);
    }

    String classPath() {
        return classPath;
    }

    /** Adds the drivers of Nacos clients to its class path. */
    ForeignApplication withDrivers() {
        return new ForeignApplication(name, classPath + File.pathSeparator + NacosClient.ownClasses(), options);
    }

    /** Lets the nacos-client of each process declare the next of these addresses, as if it ran on that host. */
    ForeignApplication declaring(Supplier<String> addresses) {
        return new ForeignApplication(
                name, classPath, () -> List.of("-Dcom.alibaba.nacos.client.local.ip=" + addresses.get()));
    }

    /** Starts one of its programs and waits until it is there; the caller closes it. */
    DrivenProcess start(String mainClass, String... args) {
        return start(Map.of(), mainClass, args);
    }

    /** The same with further environment variables. */
    DrivenProcess start(Map<String, String> environment, String mainClass, String... args) {
        try {
            Path directory = Files.createTempDirectory(name);
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
            command.addAll(List.of("-Duser.home=" + directory, "-Dnacos.logging.default.config.enabled=false"));
            // A cold JVM on a busy machine can need more than the default of 3 s for its first call.
            command.add("-Dnacos.remote.client.grpc.server.check.timeout=15000");
            // Dubbo refuses 127.0.0.1 as a setting, but falls back to it. Else it may take another test's short-lived
            // bridge.
            command.add("-Ddubbo.network.interface.ignored=.*");
            command.addAll(options.get());
            command.addAll(List.of("-cp", classPath, mainClass));
            command.addAll(Arrays.asList(args));
            return DrivenProcess.start(directory, command, environment);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
