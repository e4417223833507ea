package io.registry.server.notify;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.Dubbo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is remembered of a problem until its end has been sent. It is stored, so the names here are fixed.
 *
 * @param names the namespace, group and name of a service; for any other problem, its subject
 * @param application the Dubbo application that has provided the service, if that is known
 * @param eased how often a limit has had room again after it was full; null for never
 */
record Incident(
        String kind,
        List<String> names,
        String severity,
        long sinceMillis,
        @Nullable String application,
        @Nullable Integer eased) {

    /** The kind of the one incident that stands for all those for which a target has no room. */
    static final String MORE = "more-problems";

    /** The names of the one that does so for sick instances, which must not hide that there are too many outages. */
    static final List<String> MORE_SICK = List.of(Problem.Kind.SICK.externalName());

    /** Equal for all reports of one problem. */
    record Key(String kind, List<String> names) {}

    /**
     * An incident with its latest report.
     *
     * @param missing for a lost majority, the members that are not reached
     */
    record Finding(Incident incident, Problem problem, List<String> missing) {

        static Finding of(Problem problem) {
            return of(problem.kind().externalName(), problem, List.of());
        }

        static Finding of(String kind, Problem problem, List<String> missing) {
            return new Finding(Incident.of(kind, List.of(problem.subject()), problem, null), problem, missing);
        }

        static Finding of(Problem problem, ServiceKey service, @Nullable String application) {
            List<String> names = List.of(service.namespace(), service.group(), service.name());
            return new Finding(
                    Incident.of(problem.kind().externalName(), names, problem, application), problem, List.of());
        }

        Finding since(long millis) {
            return new Finding(incident.with(incident.severity, millis, incident.eased), problem, missing);
        }

        /** Returns this as a later report of an incident that was announced. */
        Finding continuing(Incident announced) {
            return new Finding(
                    announced.with(incident.severity, announced.sinceMillis, announced.eased), problem, missing);
        }
    }

    private static Incident of(String kind, List<String> names, Problem problem, @Nullable String application) {
        return new Incident(kind, names, problem.severity().externalName(), problem.sinceMillis(), application, null);
    }

    private Incident with(String newSeverity, long newSinceMillis, @Nullable Integer newEased) {
        return new Incident(kind, names, newSeverity, newSinceMillis, application, newEased);
    }

    /** Returns this full limit as one that is only nearly full again. */
    Incident withRoom() {
        return with(Problem.Severity.WARNING.externalName(), sinceMillis, eased == null ? 1 : eased + 1);
    }

    Key key() {
        return new Key(kind, names);
    }

    boolean is(Problem.Kind other) {
        return kind.equals(other.externalName());
    }

    boolean isMore() {
        return kind.equals(MORE);
    }

    /** Returns the key of the incident that stands for this one if there is no room. */
    Key keyOfMore() {
        return new Key(MORE, isSickness() ? MORE_SICK : List.of());
    }

    /** A limit is announced when it is nearly full, and again each time that it becomes full. */
    boolean isFullLimit() {
        return is(Problem.Kind.CAPACITY) && severity.equals(Problem.Severity.CRITICAL.externalName());
    }

    boolean ofService() {
        return is(Problem.Kind.SERVICE_DOWN);
    }

    boolean isSickness() {
        return is(Problem.Kind.SICK);
    }

    boolean namesService() {
        return ofService() || isSickness();
    }

    boolean ofInterface() {
        return ofService() && Dubbo.isInterface(service());
    }

    /** Only for an incident that {@link #namesService}. */
    ServiceKey service() {
        return new ServiceKey(names.get(0), names.get(1), names.get(2));
    }

    String subject() {
        return String.join("/", names);
    }
}
