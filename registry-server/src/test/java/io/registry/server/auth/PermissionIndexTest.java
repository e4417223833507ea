package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PermissionIndexTest {

    private static final List<String> NAMES = List.of("*", "a", "ab", "abb", "b", "a*", "ab*", "*b", "a*b", "*a*");

    @Test
    void allowsExactlyWhatOneOfItsPermissionsAllows() {
        Random random = new Random(1);
        Supplier<String> name = () -> NAMES.get(random.nextInt(NAMES.size()));
        for (int round = 0; round < 2_000; round++) {
            List<PermissionPattern> permissions = Stream.generate(() -> PermissionPattern.of(
                            new Resource(name.get(), name.get(), name.get(), random.nextBoolean()).toString(),
                            random.nextBoolean() ? "r" : "w"))
                    .limit(random.nextInt(60))
                    .toList();
            Resource resource = new Resource(name.get(), name.get(), name.get(), random.nextBoolean());

            assertThat(PermissionIndex.of(permissions).allows(Verb.DISCOVER, resource))
                    .as("round %d", round)
                    .isEqualTo(permissions.stream().anyMatch(each -> each.allows(Verb.DISCOVER, resource)));
            Predicate<PermissionPattern> inPart = each -> each.allowsPart(Verb.DISCOVER, resource);
            assertThat(PermissionIndex.of(permissions).anyWithin(resource, inPart))
                    .as("round %d", round)
                    .isEqualTo(permissions.stream().anyMatch(inPart));
        }
    }

    @Test
    void findsExactlyTheKeysThatItAllows() {
        Random random = new Random(1);
        Supplier<String> name = () -> NAMES.get(random.nextInt(NAMES.size()));
        List<String> plain = List.of("a", "aa", "ab", "abb", "b", "ba", "c");
        SortedSet<ServiceKey> keys = new TreeSet<>();
        plain.forEach(group -> plain.forEach(service -> keys.add(new ServiceKey("ab", group, service))));
        for (int round = 0; round < 500; round++) {
            PermissionIndex index = PermissionIndex.of(Stream.generate(() -> PermissionPattern.of(
                            new Resource(name.get(), name.get(), name.get(), random.nextBoolean()).toString(),
                            random.nextBoolean() ? "r" : "w"))
                    .limit(random.nextInt(30))
                    .toList());

            SortedSet<ServiceKey> found = index.discoverable(
                    Resource.namespace("ab"),
                    keys,
                    (group, service) -> new ServiceKey("ab", group, service),
                    Resource::of);

            assertThat(List.copyOf(found))
                    .as("round %d", round)
                    .isEqualTo(keys.stream()
                            .filter(key -> index.allows(Verb.DISCOVER, Resource.of(key)))
                            .toList());
        }
    }
}
