package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the built jars say about themselves. */
@Tag("delivery")
class JarsIT {

    private static final String VERSION = System.getProperty("tests.project.version");

    /** The names are those that Java derived from the file names of the first release, which declared none. */
    @ParameterizedTest
    @CsvSource({
        "registry-api, registry.api",
        "registry-proto, registry.proto",
        "registry-client, registry.client",
        "registry-client-shaded, registry.client.shaded",
        "registry-junit, registry.junit",
        "registry-grpc-resolver, registry.grpc.resolver",
        "registry-spring-boot-starter, registry.spring.boot.starter"
    })
    void aLibraryHasModuleNameVersionAndLicence(String module, String name, @TempDir Path directory)
            throws IOException {
        Path jar = Repository.root().resolve(module + "/target/" + module + "-" + VERSION + ".jar");

        Path renamed = Files.copy(jar, directory.resolve("renamed.jar"));
        assertThat(ModuleFinder.of(renamed).findAll())
                .extracting(each -> each.descriptor().name())
                .containsExactly(name);
        assertVersionAndLicence(jar);
    }

    @Test
    void theServerHasVersionAndLicence() throws IOException {
        assertVersionAndLicence(Repository.root().resolve("registry-server/target/registry-server.jar"));
    }

    @Test
    void jarsThatBundleLibrariesHaveTheirNotices() throws IOException {
        for (String path : List.of(
                "registry-server/target/registry-server.jar",
                "registry-junit/target/registry-junit-" + VERSION + ".jar")) {
            try (JarFile jar = new JarFile(Repository.root().resolve(path).toFile())) {
                JarEntry notices = jar.getJarEntry("META-INF/THIRD-PARTY-NOTICES.txt");
                assertThat(notices).as(path).isNotNull();
                assertThat(jar.getInputStream(notices))
                        .asString(StandardCharsets.UTF_8)
                        .contains("Apache Tomcat");
            }
        }
    }

    /** A library that gRPC newly brings needs a relocation. */
    @Test
    void theShadedClientHasOnlyOurPackagesAndNamesItsLibraries() throws IOException {
        Path path =
                Repository.root().resolve("registry-client-shaded/target/registry-client-shaded-" + VERSION + ".jar");

        try (JarFile jar = new JarFile(path.toFile())) {
            assertThat(jar.stream().map(JarEntry::getName))
                    .filteredOn(name ->
                            !name.matches(".*/|(io/registry/(client|shaded)/|META-INF/services/io.registry.shaded).*"))
                    .containsExactlyInAnyOrder(
                            "META-INF/MANIFEST.MF", "META-INF/LICENSE", "META-INF/THIRD-PARTY-NOTICES.txt");
            assertThat(jar.getInputStream(jar.getJarEntry("META-INF/THIRD-PARTY-NOTICES.txt")))
                    .asString(StandardCharsets.UTF_8)
                    .contains("\ngrpc-core-", "\nguava-", "\ngson-", "\nperfmark-api-", "\njackson-core-")
                    .contains("The gRPC Authors", "The Netty Project")
                    .doesNotContain("slf4j");
        }
    }

    private static void assertVersionAndLicence(Path path) throws IOException {
        try (JarFile jar = new JarFile(path.toFile())) {
            assertThat(jar.getManifest().getMainAttributes().getValue("Implementation-Version"))
                    .isNotNull()
                    .isEqualTo(VERSION);
            JarEntry licence = jar.getJarEntry("META-INF/LICENSE");
            assertThat(licence).as("META-INF/LICENSE").isNotNull();
            assertThat(jar.getInputStream(licence))
                    .hasBinaryContent(Files.readAllBytes(Repository.root().resolve("LICENSE")));
        }
    }
}
