package io.registry.server.notify;

import io.registry.server.core.member.Problem;
import io.registry.server.http.RecordJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The problems whose start a target has been sent, and whose end it has not.
 *
 * @param bytesMax for the stored form of the incidents
 */
record Announced(Target target, List<Incident> incidents, int bytesMax) {

    private static final int SERVICES_MAX = 100;

    Announced {
        // The settings may have changed since they were sent.
        incidents = incidents.stream().filter(each -> wants(target, each)).toList();
    }

    /** Returns the starts and then the ends that would bring the target up to date. */
    List<Notice> differences(Sightings sightings) {
        Set<Incident.Key> known = incidents.stream().map(Incident::key).collect(Collectors.toSet());
        List<Notice> notices = starts(sightings.lasting().stream()
                .filter(finding -> isNew(finding.incident(), known))
                .toList());
        for (Incident incident : incidents) {
            boolean goesOn = incident.isMore() && sightings.recent().anyMatch(other -> isNew(other, known));
            if (!goesOn && sightings.hasEnded(incident)) {
                notices.add(new Notice.Ended(incident));
            }
        }
        return notices;
    }

    private boolean isNew(Incident incident, Set<Incident.Key> known) {
        return !known.contains(incident.key()) && wants(target, incident);
    }

    /** Services leave a quarter of the room to the cluster's own problems. */
    private List<Notice> starts(List<Incident.Finding> findings) {
        List<Notice> notices = new ArrayList<>();
        if (findings.isEmpty()) {
            return notices;
        }
        long services = incidents.stream().filter(Incident::ofService).count();
        int bytes = RecordJson.bytes(incidents).length;
        List<Incident> without = new ArrayList<>();
        for (Incident.Finding finding : findings) {
            Incident incident = finding.incident();
            boolean ofService = incident.ofService();
            int size = ofService && services >= SERVICES_MAX ? bytesMax : RecordJson.bytes(incident).length + 1;
            if (bytes + size > (ofService ? bytesMax / 4 * 3 : bytesMax)) {
                without.add(incident);
            } else {
                notices.add(new Notice.Started(finding));
                bytes += size;
                services += ofService ? 1 : 0;
            }
        }
        if (!without.isEmpty() && incidents.stream().noneMatch(Incident::isMore)) {
            // First, so that a chat message lists it.
            notices.add(0, more(without));
        }
        return notices;
    }

    private static Notice more(List<Incident> without) {
        String severity = Problem.Severity.CRITICAL.externalName();
        return new Notice.Started(new Incident.Finding(
                new Incident(Incident.MORE, List.of(), severity, without.get(0).sinceMillis()),
                "There are too many problems to announce each. Further problems, beyond those that are named or counted: "
                        + without.size() + ".",
                "The console shows all services that are down."));
    }

    /** Returns what is announced once the target has accepted these notices. */
    Announced after(List<Notice> notices) {
        List<Incident> next = new ArrayList<>(incidents);
        for (Notice notice : notices) {
            if (notice instanceof Notice.Started started) {
                Incident incident = started.finding().incident();
                next.removeIf(each -> each.key().equals(incident.key()));
                next.add(incident);
            } else if (notice instanceof Notice.Ended ended) {
                next.removeIf(each -> each.key().equals(ended.incident().key()));
            }
        }
        return new Announced(target, next, bytesMax);
    }

    private static boolean wants(Target target, Incident incident) {
        List<String> names = incident.names();
        return incident.ofService()
                ? target.wants(Target.Events.SERVICES, names.get(0), names.get(1), names.get(2))
                : incident.isMore() || target.events().contains(Target.Events.CLUSTER);
    }
}
