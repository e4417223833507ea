package io.registry.server.architecture;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameEndingWith;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Allowed dependencies, and the sources of time, threads and randomness. Every rule must detect a planted violation,
 * and every exemption must still be needed.
 */
@Tag("slow")
@Tag("contract")
class ArchitectureTest {

    private static final String SERVER = "io.registry.server.";

    /**
     * The system's clock; how long a body and a stop may take; the date that
     * an error page or a command shows.
     */
    private static final Set<String> TELL_TIME = Set.of(
            SERVER + "boot.SystemClock",
            SERVER + "cli.shell.Terminal",
            SERVER + "http.ErrorPage",
            SERVER + "grpc.SdkServer");

    /** The stop of the port waits for clients to go, on the thread that stops the process. A command is no server. */
    private static final Set<String> SLEEP = Set.of(SERVER + "cli.shell.Workers", SERVER + "grpc.SdkServer");

    private static final Set<String> MAKE_THREADS = Set.of(SERVER + "boot.NodeThreads", SERVER + "cli.shell.Workers");

    /**
     * The ids of a node and of a namespace, which are made once and kept; the id derived from the name of a cluster,
     * which only looks random, as does the key pair derived from a signing key; what makes each connection between
     * members unique; passwords and keys; a signature that TLS prescribes.
     */
    private static final Set<String> ROLL_DICE = Set.of(
            SERVER + "storage.NodeIdentity",
            SERVER + "storage.SigningKeyPair",
            SERVER + "api.admin.NamespaceRoutes",
            SERVER + "raft.RaftMember",
            SERVER + "net.PeerSecret",
            SERVER + "auth.Secrets",
            SERVER + "remote.NamedTls");

    /** Commands of the command line, which have no log; what is shown once and must be in no log; audit lines; a fatal error. */
    private static final Set<String> PRINT = Set.of(
            SERVER + "cli.shell.Terminal",
            SERVER + "boot.NodeAuth",
            SERVER + "boot.ProcessOutput",
            SERVER + "boot.FatalErrors");

    private static final Set<String> READ_HEAP_SIZE = Set.of(SERVER + "settings.HeapShares");

    /** They map between records and the messages that are generated into the package {@code schema}. */
    private static final Set<String> CODECS = Set.of(
            SERVER + "codec.Messages",
            SERVER + "audit.AuditEntryCodec",
            SERVER + "core.member.PeerCommandCodec",
            SERVER + "peer.DistroCodec",
            SERVER + "peer.StreamCodecs",
            SERVER + "core.persistent.CommandCodec",
            SERVER + "core.persistent.StateCodec",
            SERVER + "core.persistent.CommandKind",
            SERVER + "core.persistent.RecordKind",
            SERVER + "core.persistent.AccountStorage",
            SERVER + "core.persistent.AdminStorage",
            SERVER + "core.persistent.CheckStorage",
            SERVER + "core.persistent.LossStorage",
            SERVER + "core.persistent.ConfigStorage",
            SERVER + "core.persistent.NamingStorage",
            SERVER + "core.persistent.TrafficStorage",
            SERVER + "raft.port.RaftPortMessages");

    private static final JavaClasses MODULE = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .withImportOption(location -> !location.contains("/io/registry/server/schema/"))
            .importPackages("io.registry.server");

    /** The packages that have a {@link Feature}, so that the rules cover a new one without an edit here. */
    private static final List<String> FEATURES = MODULE.stream()
            .filter(type -> !type.isInterface() && type.isAssignableTo(Feature.class))
            .map(type -> type.getPackageName().substring(SERVER.length()) + "..")
            .distinct()
            .toList();

    /** The top-level folders, from the lowest layer to the highest. */
    private static final List<List<String>> LAYERS = List.of(
            List.of("codec", "concurrent", "net", "schema"),
            List.of("core"),
            List.of("archive", "audit", "auth", "diagnostics", "metrics", "storage", "syntax"),
            List.of("http", "peer", "raft", "remote"),
            List.of("feature"),
            FEATURES.stream().map(ArchitectureTest::folderOf).toList(),
            List.of("boot", "cli", "settings"));

    private static final JavaClasses OFFENDERS = new ClassFileImporter()
            .importPackages(
                    SERVER + "core.offence",
                    SERVER + "http.offence",
                    SERVER + "grpc.offence",
                    SERVER + "raft.offence",
                    SERVER + "peer.offence",
                    SERVER + "boot.offence");

    static Stream<ArchRule> rules() {
        return Stream.of(packages(), features(), code(), places()).flatMap(each -> each);
    }

    private static Stream<ArchRule> packages() {
        return Stream.of(
                classes()
                        .that()
                        .resideInAnyPackage(SERVER + "core..", SERVER + "codec", SERVER + "diagnostics")
                        .should()
                        .onlyDependOnClassesThat()
                        .resideInAnyPackage(
                                SERVER + "core..",
                                SERVER + "codec",
                                SERVER + "diagnostics",
                                SERVER + "net.ip",
                                // These two only in the codecs, by the next rule.
                                SERVER + "schema",
                                "com.google.protobuf",
                                "io.registry.api..",
                                "io.registry.distro..",
                                "io.registry.proto.json..",
                                "java..",
                                "javax.naming..",
                                "org.slf4j..",
                                "org.pcollections..",
                                "com.google.common.cache",
                                "com.google.common.collect",
                                "com.google.common.hash",
                                "com.google.common.io",
                                "com.google.common.util.concurrent",
                                "org.jspecify..")
                        .as("the core is plain Java"),
                protobuf(CODECS),
                onlyIn("org.springframework..", "boot..", "settings", "auth.."),
                onlyIn("io.grpc..", "dns", "grpc..", "health..", "peer..", "net.."),
                onlyIn("jakarta.servlet..", "http..", "api..", "console", "peer.http..", "boot.."),
                onlyIn("tools.jackson..", "http..", "api..", "console", "cli..", "notify", "remote", "syntax"),
                onlyIn("io.micrometer..", "metrics..", "boot.."),
                onlyIn("org.apache.ratis..", "raft.."),
                onlyIn(SERVER + "raft..", "raft..", "boot..", "settings", "cli.."),
                onlyIn(SERVER + "boot..", "boot.."),
                onlyIn(SERVER + "peer..", "peer..", "boot..", "settings"),
                onlyIn(SERVER + "http..", with(FEATURES, "http..", "feature", "boot..", "settings")),
                noClasses().should(nameAHigherLayer()).as("no folder names one of a higher layer"),
                slices().matching("io.registry.server.(*)..").should().beFreeOfCycles(),
                slices().matching("io.registry.server.(**)").should().beFreeOfCycles());
    }

    private static ArchCondition<JavaClass> nameAHigherLayer() {
        return new ArchCondition<>("name a class of a higher layer") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                int layer = layerOf(type);
                for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                    JavaClass target = dependency.getTargetClass();
                    if (target.getPackageName().startsWith(SERVER) && layerOf(target) > layer) {
                        events.add(SimpleConditionEvent.satisfied(dependency, dependency.getDescription()));
                    }
                }
            }
        };
    }

    private static int layerOf(JavaClass type) {
        String folder = folderOf(type.getPackageName().substring(SERVER.length()));
        return IntStream.range(0, LAYERS.size())
                .filter(layer -> LAYERS.get(layer).contains(folder))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the folder " + folder + " is in no layer"));
    }

    private static String folderOf(String subpackage) {
        int dot = subpackage.indexOf('.');
        return dot < 0 ? subpackage : subpackage.substring(0, dot);
    }

    private static Stream<ArchRule> features() {
        return Stream.of(
                noClasses()
                        .that()
                        .resideOutsideOfPackages(SERVER + "boot..", SERVER + "settings")
                        .should(nameAnotherFeature())
                        .as("only the assembly names a feature"),
                noClasses()
                        .that()
                        .resideOutsideOfPackages(SERVER + "boot..", SERVER + "feature")
                        .and()
                        .doNotImplement(Feature.class)
                        .should()
                        .dependOnClassesThat()
                        .belongToAnyOf(NodeContext.class)
                        .as("only the entry class of a feature sees the node"),
                noClasses()
                        .that()
                        .resideOutsideOfPackages(
                                SERVER + "core..",
                                SERVER + "diagnostics",
                                SERVER + "metrics",
                                SERVER + "api.admin",
                                SERVER + "console",
                                SERVER + "boot..")
                        .should()
                        .dependOnClassesThat()
                        .belongToAnyOf(ServiceManager.class)
                        .as("what serves clients reads through Discovery"));
    }

    private static ArchCondition<JavaClass> nameAnotherFeature() {
        return new ArchCondition<>("name a class of another feature") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                    String target = featureOf(dependency.getTargetClass());
                    if (!target.isEmpty() && !target.equals(featureOf(type))) {
                        events.add(SimpleConditionEvent.satisfied(dependency, dependency.getDescription()));
                    }
                }
            }
        };
    }

    /** Returns the empty string for a class outside all features. */
    private static String featureOf(JavaClass type) {
        return FEATURES.stream()
                .filter(feature -> type.getName().startsWith(SERVER + feature.replace("..", ".")))
                .findFirst()
                .orElse("");
    }

    private static String[] with(List<String> packages, String... more) {
        return Stream.concat(packages.stream(), Stream.of(more)).toArray(String[]::new);
    }

    private static Stream<ArchRule> code() {
        return Stream.of(
                fields().that().areStatic().should().beFinal().as("no static field that changes"),
                noFields()
                        .that()
                        .areStatic()
                        .should()
                        .haveRawType(DescribedPredicate.describe(
                                "of java.util.concurrent",
                                type -> type.getPackageName().startsWith("java.util.concurrent")
                                        && !type.isEquivalentTo(TimeUnit.class)))
                        .as("no static field that holds what changes"),
                methods().should().notHaveName("getInstance").as("no singleton"),
                methods().should().notHaveModifier(JavaModifier.SYNCHRONIZED).as("no monitor"),
                noFields()
                        .should()
                        .beAnnotatedWith("org.springframework.beans.factory.annotation.Autowired")
                        .orShould()
                        .beAnnotatedWith("org.springframework.beans.factory.annotation.Value")
                        .as("no field injection"),
                noClasses()
                        .should()
                        .haveNameMatching(".*(Impl|Utils?|Helper|Holder|Processor|DTO|V2)")
                        .as("no name that says nothing"));
    }

    private static Stream<ArchRule> places() {
        return Stream.of(
                time(TELL_TIME),
                sleep(SLEEP),
                threads(MAKE_THREADS),
                chance(ROLL_DICE),
                output(PRINT),
                heap(READ_HEAP_SIZE));
    }

    private static ArchRule heap(Set<String> excused) {
        return noClasses()
                .that(areNot(excused))
                .should()
                .callMethod(Runtime.class, "maxMemory")
                .as("the heap is divided in one place");
    }

    private static ArchRule protobuf(Set<String> excused) {
        return noClasses()
                .that(areNot(excused))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(SERVER + "schema", "com.google.protobuf..")
                .as("protobuf and generated messages stay inside the codecs");
    }

    private static ArchRule output(Set<String> excused) {
        return noClasses()
                .that(areNot(excused))
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .as("no output but the log's");
    }

    private static ArchRule time(Set<String> excused) {
        return noClasses()
                .that(areNot(excused))
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethodWhere(target(owner(startingWith("java.time."))).and(target(name("now"))))
                .as("the time comes in through a port");
    }

    private static ArchRule sleep(Set<String> excused) {
        return noClasses()
                .that(areNot(excused))
                .should()
                .callMethodWhere(
                        target(owner(named(Thread.class, TimeUnit.class))).and(target(name("sleep"))))
                .as("nobody sleeps");
    }

    private static ArchRule threads(Set<String> excused) {
        return noClasses()
                .that(areNot(excused))
                .should()
                .callConstructorWhere(target(owner(named(Thread.class))))
                .orShould()
                .callMethodWhere(target(owner(named(Executors.class, ForkJoinPool.class))))
                .orShould()
                .callMethodWhere(onTheCommonPool())
                .as("threads are made in one place");
    }

    private static ArchRule chance(Set<String> excused) {
        return noClasses()
                .that(areNot(excused))
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(
                        java.util.UUID.class,
                        java.util.Random.class,
                        java.security.SecureRandom.class,
                        java.util.concurrent.ThreadLocalRandom.class)
                .as("nothing is left to chance");
    }

    @ParameterizedTest
    @MethodSource("rules")
    void serverObeysRule(ArchRule rule) {
        rule.check(MODULE);
    }

    /** A rule that no longer sees anything would pass for ever; so each must object to the planted offences. */
    @ParameterizedTest
    @MethodSource("rules")
    void ruleDetectsPlantedViolation(ArchRule rule) {
        assertThat(OFFENDERS).hasSizeGreaterThan(3);

        assertThatThrownBy(() -> rule.check(OFFENDERS))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(".offence.");
    }

    @Test
    void everyExemptionIsStillNeeded() {
        assertReasons(TELL_TIME, time(Set.of()));
        assertReasons(SLEEP, sleep(Set.of()));
        assertReasons(MAKE_THREADS, threads(Set.of()));
        assertReasons(ROLL_DICE, chance(Set.of()));
        assertReasons(PRINT, output(Set.of()));
        assertReasons(READ_HEAP_SIZE, heap(Set.of()));
        assertReasons(CODECS, protobuf(Set.of()));
    }

    private static void assertReasons(Set<String> excused, ArchRule rule) {
        assertThatThrownBy(() -> rule.check(MODULE))
                .isInstanceOf(AssertionError.class)
                .satisfies(e -> assertThat(e.getMessage()).contains(excused));
    }

    /** Returns the rule that types of a package are named in some packages of the server only. */
    private static ArchRule onlyIn(String what, String... packages) {
        String[] allowed = Stream.of(packages).map(each -> SERVER + each).toArray(String[]::new);
        return noClasses()
                .that()
                .resideOutsideOfPackages(allowed)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(what)
                .as(what + " is named in " + String.join(", ", packages) + " only");
    }

    private static DescribedPredicate<JavaClass> areNot(Set<String> excused) {
        return DescribedPredicate.describe(
                "are not " + excused, type -> !excused.contains(type.getName().replaceAll("\\$.*", "")));
    }

    private static DescribedPredicate<JavaCall<?>> onTheCommonPool() {
        return DescribedPredicate.describe(
                "runs on the common pool",
                call -> named(CompletableFuture.class).test(call.getTargetOwner())
                        && nameEndingWith("Async").test(call.getTarget())
                        && call.getTarget().getRawParameterTypes().stream()
                                .noneMatch(type -> type.isEquivalentTo(Executor.class)));
    }

    private static DescribedPredicate<HasName> startingWith(String start) {
        return DescribedPredicate.describe("of " + start, type -> type.getName().startsWith(start));
    }

    private static DescribedPredicate<HasName> named(Class<?>... types) {
        return DescribedPredicate.describe(
                "one of " + Stream.of(types).map(Class::getSimpleName).toList(),
                type -> Stream.of(types).anyMatch(each -> each.getName().equals(type.getName())));
    }
}
