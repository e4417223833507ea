package io.registry.server.notify;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.member.Problem;
import java.util.List;

/**
 * What is remembered of a problem until its end has been sent. It is stored, so the names here are fixed.
 *
 * @param names the namespace, group and name of a service; for any other problem, its subject
 */
record Incident(String kind, List<String> names, String severity, long sinceMillis) {

    /** The kind of the one incident that stands for all those for which a target has no room. */
    static final String MORE = "more-problems";

    /** Equal for all reports of one problem. */
    record Key(String kind, List<String> names) {}

    /** An incident with the sentences of its latest report. */
    record Finding(Incident incident, String text, String advice) {

        static Finding of(Problem problem) {
            return of(problem.kind(), List.of(problem.subject()), problem, problem.text());
        }

        /** Names the service as patterns do, because a chat message cannot contain its {@code @@}. */
        static Finding of(Problem problem, ServiceKey service) {
            List<String> names = List.of(service.namespace(), service.group(), service.name());
            return of(problem.kind(), names, problem, problem.text().replace(service.toString(), path(names)));
        }

        static Finding of(Problem.Kind kind, List<String> names, Problem problem, String text) {
            String severity = problem.severity().externalName();
            return new Finding(
                    new Incident(kind.externalName(), names, severity, problem.sinceMillis()), text, problem.advice());
        }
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

    boolean ofService() {
        return is(Problem.Kind.SERVICE_DOWN);
    }

    String subject() {
        return path(names);
    }

    private static String path(List<String> names) {
        return String.join("/", names);
    }
}
