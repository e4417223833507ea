package io.registry.spring;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The starter uses only the client's public API. */
@Tag("slow")
@Tag("contract")
class ArchitectureTest {

    @Test
    void noInternalPackageOfTheClientIsUsed() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.registry.client.*..")
                        .and(not(resideInAPackage("io.registry.client.metrics"))))
                .check(new ClassFileImporter()
                        .importUrl(Registration.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()));
    }
}
