package io.registry.benchmark;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** The programs whose side is measured. Each is a module in the directory {@code applications}, with its own libraries. */
enum Program {
    REGISTRY_CLIENT("RegistryProgram", "registry-client"),
    NACOS_CLIENT("NacosProgram", "nacos-client"),
    /** The same application as the next two, without a registry. */
    SPRING_BOOT("SpringProgram", "Spring Boot"),
    REGISTRY_STARTER("SpringProgram", "Registry's starter"),
    SPRING_CLOUD_ALIBABA("SpringProgram", "Spring Cloud Alibaba");

    private final String main;
    private final String title;

    Program(String main, String title) {
        this.main = main;
        this.title = title;
    }

    /**
     * Returns its command, with the benchmark's JVM and that JVM's defaults.
     *
     * @throws IllegalArgumentException if it has not been built in that directory
     */
    ProcessBuilder command(Path applications) {
        Path target = target(applications);
        try {
            return new ProcessBuilder(
                            ChildJvm.JAVA,
                            "-Duser.home=" + target.resolve("home"),
                            "-cp",
                            target.resolve("classes")
                                    + File.pathSeparator
                                    + Files.readString(target.resolve("classpath")),
                            "io.registry.benchmark.application." + main)
                    .directory(target.toFile())
                    .redirectError(log(applications).toFile());
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--applications: " + applications
                            + " (expected: registry-benchmark/applications, after mvn -Papplications package)",
                    e);
        }
    }

    /** Returns the file with the output of its last process. */
    Path log(Path applications) {
        return target(applications).resolve("output.log");
    }

    private Path target(Path applications) {
        String module = name().toLowerCase(Locale.ROOT).replace('_', '-');
        return applications.resolve(module).resolve("target").toAbsolutePath();
    }

    @Override
    public String toString() {
        return title;
    }
}
