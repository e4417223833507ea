package io.registry.example;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A fenced block of Java in the manual: whole types, statements, or members of a class.
 *
 * <p>A block that declares a top-level type or has an import must import all that it uses. Any other is a fragment and
 * gets {@link #IMPORTS}. Statements and members may use {@link #VARIABLES} and throw any exception.
 *
 * @param line the line of the page on which the code begins
 */
record JavaBlock(String page, long line, String code) {

    private static final List<String> IMPORTS = List.of(
            "java.io",
            "java.net",
            "java.net.http",
            "java.nio.file",
            "java.time",
            "java.util",
            "java.util.concurrent",
            "io.grpc",
            "io.registry.api",
            "io.registry.api.error",
            "io.registry.api.listen",
            "io.registry.api.model",
            "io.registry.api.select",
            "io.registry.client",
            "io.registry.client.metrics",
            "io.registry.grpc",
            "io.registry.junit",
            "io.registry.spring",
            "org.springframework.boot.info",
            "org.springframework.context.annotation");

    private static final String VARIABLES = "io.registry.api.NamingService naming;"
            + " io.registry.api.model.Instance instance;"
            + " io.micrometer.core.instrument.MeterRegistry meterRegistry;"
            + " java.net.http.HttpClient http;"
            + " io.grpc.ChannelCredentials credentials;";

    private static final Pattern LEADING_IMPORTS = Pattern.compile("(\\s*import [^;]+;)*");
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** Shared, so that the jars are opened once. */
    private static final StandardJavaFileManager FILES =
            COMPILER.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8);

    static List<JavaBlock> in(Page page) {
        return page.blocks("java").stream()
                .map(block -> new JavaBlock(page.name(), block.line(), block.content()))
                .toList();
    }

    /** Compiles the block against the test's class path, and returns the errors with their lines in the page. */
    List<String> errors() throws IOException {
        List<String> syntax = new ArrayList<>();
        for (String source : readings()) {
            DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
            JavacTask task = (JavacTask) COMPILER.getTask(
                    null, FILES, diagnostics, List.of("-proc:none", "-source", "17"), null, List.of(file(source)));
            task.parse();
            if (errors(diagnostics).isEmpty()) {
                task.analyze();
                return errors(diagnostics);
            }
            syntax.add("neither types, statements nor members: "
                    + errors(diagnostics).get(0));
        }
        return syntax;
    }

    private List<String> errors(DiagnosticCollector<JavaFileObject> diagnostics) {
        return diagnostics.getDiagnostics().stream()
                .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
                .map(each -> page + ":" + (line + each.getLineNumber() - 1) + ": " + each.getMessage(Locale.ROOT))
                .toList();
    }

    /** Returns the block as types, as statements and as members, each with the lines where they were. */
    private List<String> readings() {
        Matcher leading = LEADING_IMPORTS.matcher(code);
        int end = leading.lookingAt() ? leading.end() : 0;
        String imports = end > 0
                ? code.substring(0, end)
                : IMPORTS.stream().map(each -> "import " + each + ".*;").collect(Collectors.joining());
        String start = imports + " class Example { " + VARIABLES;
        String body = code.substring(end);
        return List.of(code, start + " void run() throws Exception { " + body + "}}", start + body + "}");
    }

    private static JavaFileObject file(String source) {
        URI name = Path.of("Example.java").toUri();
        return new SimpleJavaFileObject(name, JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }

            /** A public type may have any name. */
            @Override
            public boolean isNameCompatible(String simpleName, Kind otherKind) {
                return !simpleName.endsWith("-info");
            }
        };
    }

    @Override
    public String toString() {
        return page + ":" + line;
    }
}
