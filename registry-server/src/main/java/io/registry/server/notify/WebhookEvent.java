package io.registry.server.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.diagnostics.LargestShare;
import io.registry.server.http.RecordJson;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * A notice in the format {@code json}. Its types and the names of its fields are part of the API.
 *
 * @param id the same whichever member sends the notice, and however often
 */
record WebhookEvent(String id, String type, long atMillis, Map<String, Object> data) {

    private static final int ID_BYTES = 16;

    private record Body(String type, String timestamp, Map<String, Object> data) {}

    static WebhookEvent of(Message message, Installation installation, long nowMillis) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("cluster", installation.cluster());
        WebhookEvent event = of(message, nowMillis, data);
        if (data.get("namespaceId") instanceof String id) {
            data.put("namespace", installation.namespace(id));
        }
        data.put("label", installation.label());
        String link = Links.of(message.notices().get(0), installation.console());
        if (!link.isEmpty()) {
            data.put("link", link);
        }
        return event;
    }

    private static WebhookEvent of(Message message, long nowMillis, Map<String, Object> data) {
        Notice notice = message.notices().get(0);
        if (notice instanceof Notice.Change change) {
            return change(change, message.afterGap(), data);
        }
        if (notice instanceof Notice.Started started) {
            Incident incident = started.finding().incident();
            Problem problem = started.finding().problem();
            describe(incident, data);
            data.put(
                    "text",
                    incident.namesService()
                            ? problem.text().replace(problem.subject(), incident.subject())
                            : LargestShare.textOf(problem));
            data.put("advice", problem.advice());
            if (incident.is(Problem.Kind.NO_MAJORITY)) {
                data.put("missing", started.finding().missing());
            }
            String full = "_full" + Objects.toString(incident.eased(), "");
            String id = problemId(incident) + (incident.isFullLimit() ? full : "_started");
            return new WebhookEvent(id, "problem.started", incident.sinceMillis(), data);
        }
        if (notice instanceof Notice.Ended ended) {
            describe(ended.incident(), data);
            data.put("until", time(ended.atMillis()));
            if (ended.incident().ofService()) {
                data.put("stillDown", ended.stillDown());
            }
            return new WebhookEvent(problemId(ended.incident()) + "_ended", "problem.ended", nowMillis, data);
        }
        Notice.Greeting greeting = (Notice.Greeting) notice;
        data.put("target", greeting.target());
        String id = "target_" + greeting.target() + "_" + greeting.createdMillis();
        return new WebhookEvent(id, "target.added", greeting.createdMillis(), data);
    }

    /** The id has the time too, because a cluster that is restored from a backup uses the later numbers again. */
    private static WebhookEvent change(Notice.Change change, boolean afterGap, Map<String, Object> data) {
        ConfigVersion version = change.version();
        ConfigKey key = version.key();
        data.put("namespaceId", key.namespace());
        data.put("groupName", key.group());
        data.put("dataId", key.dataId());
        data.put("versionId", version.id());
        data.put("grayName", version.grayName());
        data.put("user", version.user());
        data.put("address", version.address());
        data.put("message", version.message());
        data.put("afterGap", afterGap);
        data.put("promoted", change.promoted());
        ChangeSetMark set = version.changeSet();
        if (set != null) {
            data.put("changeSetId", set.id());
        }
        String type = "config." + version.change().name().toLowerCase(Locale.ROOT);
        return new WebhookEvent("config_" + version.id() + "_" + version.atMillis(), type, version.atMillis(), data);
    }

    private static void describe(Incident incident, Map<String, Object> data) {
        data.put("kind", incident.kind());
        data.put("severity", incident.severity());
        data.put("subject", incident.subject());
        data.put("since", time(incident.sinceMillis()));
        if (incident.namesService()) {
            data.put("namespaceId", incident.names().get(0));
            data.put("groupName", incident.names().get(1));
            data.put("serviceName", incident.names().get(2));
        }
        if (incident.application() != null) {
            data.put("application", incident.application());
        }
    }

    private static String problemId(Incident incident) {
        String identity = List.of(incident.kind(), incident.names(), incident.sinceMillis())
                .toString();
        return "problem_"
                + HexFormat.of()
                        .formatHex(Hashing.sha256().hashString(identity, UTF_8).asBytes(), 0, ID_BYTES);
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    byte[] body() {
        return RecordJson.bytes(new Body(type, time(atMillis), data));
    }
}
