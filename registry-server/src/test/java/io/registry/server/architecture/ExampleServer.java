package io.registry.server.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** The server with the example of the architecture page: its class, and its lines in the assembly. */
final class ExampleServer extends ClassLoader {

    private static final Path PAGE = Path.of("../docs/internals/architecture.md");
    private static final Path SOURCES = Path.of("src/main/java/io/registry/server");

    private final Path classes;

    private ExampleServer(Path classes) {
        super(ExampleServer.class.getClassLoader());
        this.classes = classes;
    }

    static ExampleServer compile(Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", directory.toString()));
        arguments.add(Files.writeString(directory.resolve("CensusFeature.java"), block("java"))
                .toString());
        for (String hunks : block("diff").split("(?m)^--- ", -1)) {
            if (!hunks.isEmpty()) {
                arguments.add(patch(hunks.lines().toList(), directory).toString());
            }
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return new ExampleServer(directory);
    }

    private static String block(String language) throws IOException {
        Matcher block = Pattern.compile("(?s)```" + language + "\\R(.*?)```").matcher(Files.readString(PAGE));
        assertThat(block.find()).as("a %s block in %s", language, PAGE).isTrue();
        return block.group(1);
    }

    /** The first line names the file. Each added line goes after the line before it. */
    private static Path patch(List<String> diff, Path directory) throws IOException {
        List<String> source = new ArrayList<>(Files.readAllLines(SOURCES.resolve(diff.get(0))));
        int at = 0;
        for (String line : diff.subList(1, diff.size())) {
            if (line.startsWith("+")) {
                source.add(at++, line.substring(1));
            } else {
                at = source.stream().map(String::strip).toList().indexOf(line.strip()) + 1;
                assertThat(at)
                        .as("the line %s in %s", line.strip(), diff.get(0))
                        .isPositive();
            }
        }
        return Files.write(directory.resolve(Path.of(diff.get(0)).getFileName()), source);
    }

    /** Defines the whole assembly anew, because its classes share what is private to their package. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        Path compiled = classes.resolve(file);
        if (!name.startsWith("io.registry.server.boot.")
                && !name.startsWith("io.registry.server.settings.")
                && !Files.exists(compiled)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            try (InputStream in = Files.exists(compiled) ? Files.newInputStream(compiled) : getResourceAsStream(file)) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
