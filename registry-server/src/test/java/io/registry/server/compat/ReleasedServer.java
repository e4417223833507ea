package io.registry.server.compat;

import static org.junit.jupiter.api.Assumptions.abort;

import io.registry.server.testkit.ReleasedVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A release of the server, built from the git history once and kept in {@code target}. */
public final class ReleasedServer {

    private static final String SCRIPT = "registry-server/target/bin/registry";

    private ReleasedServer() {}

    /** Returns the start script of a release; skips the test where the history lacks its commit. */
    public static Path startScript(ReleasedVersion release) {
        return sources(release).resolve(SCRIPT);
    }

    /** The same for the root of that release's sources, in which the server is packaged. */
    @SuppressWarnings("try")
    public static Path sources(ReleasedVersion release) {
        Path directory = Path.of("target", "foreign", "registry-" + release).toAbsolutePath();
        try (var unused = Installer.lock(directory)) {
            // The build writes the script last, after the jar.
            if (!Files.exists(directory.resolve(SCRIPT))) {
                extract(release.commit(), directory);
                MavenArtifacts.maven(directory, "-Dmaven.test.skip=true", "-pl", "registry-server", "-am", "package");
            }
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void extract(String commit, Path directory) throws IOException {
        String root = Path.of("..").toAbsolutePath().toString();
        try {
            Installer.run(directory, List.of("git", "-C", root, "cat-file", "-e", commit + "^{commit}"));
        } catch (IOException | IllegalStateException e) {
            abort("needs git and a history with commit " + commit
                    + ", which a shallow clone or a source archive lacks: " + e.getMessage());
        }
        Path archive = directory.resolve("sources.tar");
        Installer.run(directory, List.of("git", "-C", root, "archive", "--output=" + archive, commit));
        Installer.run(directory, List.of("tar", "-xf", archive.toString()));
        Files.delete(archive);
    }
}
