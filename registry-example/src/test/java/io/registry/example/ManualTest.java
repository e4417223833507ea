package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The Java examples of the manual compile, by the rules of {@link JavaBlock}. */
class ManualTest {

    static List<JavaBlock> examples() throws IOException {
        Path root = Repository.root();
        List<JavaBlock> blocks = new ArrayList<>();
        for (Path directory : List.of(root, root.resolve("docs"))) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path page : files.filter(each -> each.toString().endsWith(".md"))
                        .sorted()
                        .toList()) {
                    blocks.addAll(JavaBlock.in(root.relativize(page).toString(), Files.readString(page)));
                }
            }
        }
        return blocks;
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExampleCompiles(JavaBlock example) throws IOException {
        assertThat(example.errors()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            import io.registry.api.*; Instance one = instance;  | class Instance
            class Orders { NamingService naming; }              | class NamingService
            naming.register(instance);                          | method register
            @Bean Instance one() { return other; }              | variable other
            naming.close()                                      | neither types, statements nor members
            """)
    void aMistakeIsReportedWithItsLine(String code, String error) throws IOException {
        JavaBlock block =
                JavaBlock.in("page.md", "Text\n\n```java\n" + code + "\n```\n").get(0);

        assertThat(block.errors()).first().asString().contains("page.md:4", error);
    }
}
