package io.registry.server.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import java.net.URLEncoder;

/** Links a notice to the screen of the console that shows it. */
final class Links {

    private Links() {}

    /** Returns an empty text if the console's address is not set, or a problem has left nothing to see. */
    static String of(Notice notice, String console) {
        String screen = console.isEmpty() ? "" : screen(notice);
        return screen.isEmpty() ? "" : console + "#/" + screen;
    }

    private static String screen(Notice notice) {
        if (notice instanceof Notice.Change change) {
            ConfigVersion version = change.version();
            ConfigKey key = version.key();
            // The end of a gray release has no text to compare.
            boolean hasText = version.gray() == null || version.change() != ConfigVersion.Change.DELETED;
            return "versions?" + place(key.namespace(), key.group()) + "&dataId=" + encoded(key.dataId())
                    + (hasText ? "&to=" + version.id() : "");
        }
        if (notice instanceof Notice.Started started) {
            Incident incident = started.finding().incident();
            if (started.interfaces() > 1) {
                return "services?namespaceId=" + encoded(incident.service().namespace()) + "&state=down";
            }
            if (incident.isMore()) {
                return incident.names().equals(Incident.MORE_SICK) ? "services?namespaceId=" : "services?state=down";
            }
            return incident.namesService() ? service(incident) : "now";
        }
        if (notice instanceof Notice.Ended ended) {
            return ended.stillDown() ? service(ended.incident()) : "";
        }
        return "cluster";
    }

    private static String service(Incident incident) {
        ServiceKey service = incident.service();
        return "service?" + place(service.namespace(), service.group()) + "&serviceName=" + encoded(service.name());
    }

    private static String place(String namespace, String group) {
        return "namespaceId=" + encoded(namespace) + "&groupName=" + encoded(group);
    }

    /** A chat would take an asterisk for markup, and would end a link before a closing dot or underscore. */
    private static String encoded(String name) {
        return URLEncoder.encode(name, UTF_8)
                .replace("*", "%2A")
                .replaceFirst("\\.$", "%2E")
                .replaceFirst("_$", "%5F");
    }
}
