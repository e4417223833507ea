package io.registry.server.diagnostics;

import io.registry.api.model.ServiceKey;
import io.registry.api.select.Avoided;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.member.Reason;
import io.registry.server.diagnostics.SickInstance.Diagnosis;
import io.registry.server.diagnostics.SickInstance.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The sick instances of one service, and the problems that tell of them.
 *
 * @param total all of its instances
 * @param allSick whether consumers are given the sick instances, because no other one serves
 * @param instances by address; at least one
 */
public record SickService(ServiceKey key, int total, boolean allSick, Map<String, SickInstance> instances) {

    /** Limits the problems of a service. Providers can give any number of reasons. */
    private static final int CAUSES_MAX = 3;

    /** Limits the instances that a problem names. */
    private static final int NAMED_MAX = 5;

    /** It reads no clock, so that the members agree on it. */
    private static final Comparator<SickInstance> WORST_FIRST = Comparator.comparing(
                    (SickInstance each) -> !each.lasting())
            .thenComparing(each -> each.diagnosis().source())
            .thenComparing(each -> -each.diagnosis().consumers())
            .thenComparing(SickInstance::address);

    private record Cause(Source source, String cause) {}

    public List<SickInstance> worstFirst() {
        return instances.values().stream().sorted(WORST_FIRST).toList();
    }

    /** Returns one problem for each cause, the worst first. The subject of that one is the service. */
    public List<Problem> problems() {
        Map<Cause, List<SickInstance>> byCause = worstFirst().stream()
                .collect(Collectors.groupingBy(
                        each -> new Cause(
                                each.diagnosis().source(), each.diagnosis().cause()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<Problem> problems = new ArrayList<>();
        byCause.values().stream().limit(CAUSES_MAX).forEach(alike -> {
            String further = problems.isEmpty()
                    ? ""
                    : ServiceKey.SEPARATOR + alike.get(0).address();
            Problem problem = problem(key + further, alike);
            boolean cut = problems.size() == CAUSES_MAX - 1 && byCause.size() > CAUSES_MAX;
            problems.add(cut ? problem.omitting(byCause.size() - CAUSES_MAX) : problem);
        });
        return problems;
    }

    private Problem problem(String subject, List<SickInstance> alike) {
        SickInstance worst = alike.get(0);
        Map<String, Object> values = new HashMap<>(Map.of(
                "service", key,
                "count", alike.size(),
                "total", total,
                "addresses", named(alike, SickInstance::address),
                "why", worst.diagnosis().cause()));
        if (worst.diagnosis().source() == Source.CONSUMERS) {
            values.put(
                    "consumers",
                    named(alike, each -> String.valueOf(each.diagnosis().consumers())));
        }
        return reason(worst.diagnosis())
                .problem(worst.lasting() ? Severity.WARNING : Severity.NOTICE, subject, values)
                .since(alike.stream().mapToLong(SickInstance::sinceMillis).min().orElseThrow());
    }

    private static String named(List<SickInstance> alike, Function<SickInstance, String> part) {
        return alike.stream().limit(NAMED_MAX).map(part).collect(Collectors.joining(", "));
    }

    private Reason reason(Diagnosis diagnosis) {
        return switch (diagnosis.source()) {
            case PROVIDER -> allSick ? Reason.ALL_SICK_BY_OWN_WORD : Reason.SICK_BY_OWN_WORD;
            case CHECK -> allSick ? Reason.ALL_SICK_BY_CHECK : Reason.SICK_BY_CHECK;
            case CONSUMERS ->
                switch (diagnosis.cause()) {
                    case Avoided.SLOW -> Reason.AVOIDED_SLOW;
                    case Avoided.CANNOT_CONNECT -> Reason.AVOIDED_UNREACHABLE;
                    case Avoided.FAILURE -> Reason.AVOIDED_FAILING;
                    default -> Reason.AVOIDED_STATUS;
                };
        };
    }
}
