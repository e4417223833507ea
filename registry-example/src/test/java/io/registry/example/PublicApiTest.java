package io.registry.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that follow the manual of the last release still link, and can tell what is not meant for them. */
@Tag("slow")
@Tag("contract")
class PublicApiTest {

    private static PublicApi now;

    @TempDir
    Path directory;

    @BeforeAll
    static void readModules() throws IOException {
        now = PublicApi.ofModules(Repository.root());
    }

    @Test
    void noReleasedTypeIsBroken() throws IOException {
        PublicApi released = PublicApi.parse(Files.readAllLines(Path.of("src/test/resources/api/2.0.0.txt")));

        assertThat(released.declarations()).containsKey("io.registry.api.NamingService#close(): void");
        assertThat(now.breaksSince(released)).isEmpty();
    }

    @Test
    void aPinHasTheShownTypesAndThoseThatTheyNeed() throws IOException {
        PublicApi all = compile("""
                class A { public java.util.List<B> a() { return null; }
                    public static class B extends C {} public static class C {} public static class Unused {} }
                """);

        assertThat(all.shownAs(Set.of("A")).declarations().keySet())
                .filteredOn(name -> !name.contains("#"))
                .containsExactly("io.registry.sample.A", "io.registry.sample.A$B", "io.registry.sample.A$C");
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry-api", "registry-client", "registry-spring-boot-starter"})
    void internalPackagesSaySo(String module) throws IOException {
        Path sources = Repository.root().resolve(module).resolve("src/main/java");
        try (Stream<Path> files = Files.walk(sources)) {
            assertThat(files.filter(each -> each.endsWith("package-info.java")))
                    .isNotEmpty()
                    .allSatisfy(info -> {
                        String text = Files.readString(info);
                        String name = text.replaceFirst("(?s).*\npackage ([^;]+);.*", "$1");
                        assertThat(text.contains("Internal: may change in any release."))
                                .as("%s is marked as internal", name)
                                .isEqualTo(PublicApi.isInternal(name));
                    });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            class A { public void a() {} }     | class A { void a() {} }                | A#a(): void is gone
            class A { public int a; }          | class A { public long a; }             | A#a: int is gone
            class A { public void a() {} }     | class A { protected void a() {} }      | is no longer public
            class A { public void a() {} }     | class A { public static void a() {} }  | is no longer instance
            class A { public void a() {} }     | class A { public final void a() {} }   | is no longer non-final
            class A {}                         | final class A {}                       | is no longer extensible
            class A {}                         | abstract class A {}                    | is no longer concrete
            class A implements Cloneable {}    | class A {}                             | no longer java.lang.Cloneable
            record A(int a) {}                 | record A(int a, int b) {}              | <init>(int): void is gone
            interface A {}                     | interface A { void a(); }              | is new and abstract
            interface A {}                     | interface A extends Runnable {}        | is new and abstract
            interface A { default void a() {} } | interface A { void a(); }             | is no longer implemented
            class A {}                         | interface A {}                         | is no longer class
            class A { public A() {} }          | class A { private A() {} }             | <init>(): void is gone
            class A extends Exception {}       | class A extends Throwable {}           | no longer java.lang.Exception
            class A { public class B {} }      | class A { protected class B {} }       | A$B is no longer public
            class A { public void a() {} }     | class A { public void a() throws Exception {} } | A#a(): void is gone
            class A { public A(Integer a) {} } | class A { public A(Number a) {} }      | (java.lang.Integer): void is gone
            class A { public A(int... a) {} }  | class A { public A(int[] a) {} }       | is no longer varargs
            class A<T> {}                      | class A<T, U> {}                       | is no longer <T:
            class A { public <T> A(T a) {} }   | class A { public <T extends A> A(T a) {} } | is no longer <T:
            abstract class A {}                | abstract class A { public abstract void a(); } | is new and abstract
            abstract class A {}                | abstract class A { abstract void a(); } | is no longer extensible
            interface A {}                     | sealed interface A { record B() implements A {} } | is no longer extensible
            interface A extends Iterable<A> {} | interface A extends Iterable<String> {} | no longer java.lang.Iterable<
            enum A { B, C }                    | enum A { B }                           | A#C: io.registry.sample.A is gone
            @interface A {}                    | @interface A { int a(); }              | is new and abstract
            @interface A {}                    | @interface A { int a() default 1; }    |
            enum A { B }                       | enum A { B, C }                        |
            interface A { void a(); }          | interface A { default void a() {} default void b() {} } |
            """)
    void aChangeIsJudged(String before, String after, @Nullable String broken) throws IOException {
        List<String> breaks =
                compile(after).breaksSince(PublicApi.parse(compile(before).lines()));

        if (broken == null) {
            assertThat(breaks).isEmpty();
        } else {
            assertThat(breaks).anyMatch(each -> each.contains(broken));
        }
    }

    private PublicApi compile(String type) throws IOException {
        Path source = Files.writeString(directory.resolve("A.java"), "package io.registry.sample; public " + type);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", directory.toString(), source.toString()))
                .isZero();
        return PublicApi.of(new ClassFileImporter().importPath(directory));
    }
}
