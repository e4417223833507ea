package io.registry.server.eureka;

import io.registry.api.model.ServiceKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Instances by application, in the order in which they are sent. No application is empty.
 *
 * <p><b>Threading</b>: never changed once it is built.
 */
record ApplicationList(SortedMap<String, List<ListedInstance>> applications) {

    static final ApplicationList EMPTY = new ApplicationList(Collections.emptySortedMap());

    /** Smaller sections compress worse, and larger ones make a change more expensive. */
    private static final int SECTION_INSTANCES = 128;

    /** Groups instances, and keeps their order within each application. */
    static ApplicationList of(Stream<ListedInstance> instances) {
        return new ApplicationList(instances.collect(Collectors.groupingBy(
                each -> Scope.application(each.service().name()), TreeMap::new, Collectors.toList())));
    }

    boolean isEmpty() {
        return applications.isEmpty();
    }

    Stream<ListedInstance> instances() {
        return applications.values().stream().flatMap(List::stream);
    }

    List<ListedInstance> application(String name) {
        return applications.getOrDefault(name, List.of());
    }

    ApplicationList without(Set<ServiceKey> hidden) {
        return hidden.isEmpty() ? this : of(instances().filter(each -> !hidden.contains(each.service())));
    }

    /**
     * Divides the applications into runs of roughly {@link #SECTION_INSTANCES}. Whether a run ends with an application
     * depends on that one alone, so a change leaves the other runs as they are.
     */
    List<ApplicationList> sections() {
        List<ApplicationList> sections = new ArrayList<>();
        SortedMap<String, List<ListedInstance>> run = new TreeMap<>();
        for (Map.Entry<String, List<ListedInstance>> each : applications.entrySet()) {
            run.put(each.getKey(), each.getValue());
            // The generator spreads the hashes of similar names.
            int draw = new SplittableRandom(each.getKey().hashCode()).nextInt(SECTION_INSTANCES);
            if (draw < each.getValue().size() || each.getKey().equals(applications.lastKey())) {
                sections.add(new ApplicationList(run));
                run = new TreeMap<>();
            }
        }
        return sections;
    }

    /** Returns the counts by status, such as {@code DOWN_1_UP_3_}, which a client compares with those of its own list. */
    String hash() {
        Map<Status, Integer> counts = new EnumMap<>(Status.class);
        instances().forEach(each -> counts.merge(each.status(), 1, Integer::sum));
        StringBuilder hash = new StringBuilder();
        counts.forEach(
                (status, count) -> hash.append(status).append('_').append(count).append('_'));
        return hash.toString();
    }
}
