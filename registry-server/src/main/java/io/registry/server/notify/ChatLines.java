package io.registry.server.notify;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.config.ChangeSetMark;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.diagnostics.LargestShare;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Puts a notice into words for a chat. Every value from outside passes {@link #value}, so that no provider takes it for
 * a mention or for markup. Thread-safe.
 */
record ChatLines(Target target, Words words, Installation installation) {

    // In code points. With these, the heading and the first line of any notice fit into a message.
    private static final int NAME_MAX = 45;
    private static final int PATH_MAX = 130;
    private static final int MESSAGE_MAX = 100;
    private static final int SENTENCE_MAX = 350;

    /** A change that is older gives its time. Usually it waits 45 s at most. */
    private static final long LATE_MILLIS = 60_000;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss O", Locale.ENGLISH);

    private static final String MARKUP = "<>&@[]`";
    private static final int TO_FULL_WIDTH = 0xFEE0;

    /** It is the same in all languages, since robots ask for a keyword. */
    String heading() {
        return "[registry] " + value(installation.label(), NAME_MAX);
    }

    /** Returns the line that says what has happened, and then those that help with it. */
    List<String> of(Notice notice, long nowMillis) {
        List<String> lines = new ArrayList<>();
        if (notice instanceof Notice.Change change) {
            long atMillis = change.version().atMillis();
            lines.add(nowMillis - atMillis > LATE_MILLIS ? dated(change(change), atMillis) : change(change));
            if (change.count() > 1) {
                change.listed().forEach(version -> lines.add("- " + effect(version, "")));
            }
        } else if (notice instanceof Notice.Started started) {
            addStart(started, lines);
        } else if (notice instanceof Notice.Ended ended) {
            Incident incident = ended.incident();
            lines.add(
                    incident.isMore()
                            ? words.of(
                                    incident.names().equals(Incident.MORE_SICK)
                                            ? "ended.more-sick"
                                            : "ended.more-problems")
                            : dated(incident.ofService() ? endOfOutage(ended) : end(incident), ended.atMillis()));
        } else {
            lines.add(words.of("greeting", value(((Notice.Greeting) notice).target(), NAME_MAX)));
        }
        String link = Links.of(notice, installation.console());
        if (!link.isEmpty()) {
            lines.add(link);
        }
        return lines;
    }

    private String change(Notice.Change change) {
        ConfigVersion version = change.version();
        ChangeSetMark set = version.changeSet();
        String namespace = value(installation.namespace(version.key().namespace()), PATH_MAX);
        String line = set != null && change.count() > 1
                ? words.of("change-set", change.count(), namespace, value(set.id(), NAME_MAX))
                : effect(version, change.promoted());
        line = with(line, "user", version.user(), NAME_MAX);
        line = with(line, "address", version.address(), NAME_MAX);
        return with(line, "message", version.message(), MESSAGE_MAX);
    }

    private String effect(ConfigVersion version, String promoted) {
        ConfigKey key = version.key();
        String path = value(path(key.namespace(), key.group(), key.dataId()), PATH_MAX);
        String verb = version.change().name().toLowerCase(Locale.ROOT);
        return promoted.isEmpty()
                ? words.of(version.gray() == null ? verb : "gray." + verb, path, value(version.grayName(), NAME_MAX))
                : words.of("promoted", path, value(promoted, NAME_MAX));
    }

    private String with(String line, String key, String text, int max) {
        return text.isBlank() ? line : words.of(key, line, value(text, max));
    }

    private void addStart(Notice.Started started, List<String> lines) {
        Incident.Finding finding = started.finding();
        Incident incident = finding.incident();
        String text;
        if (incident.application() == null || started.interfaces() == 0) {
            text = sentence("text", finding, finding.problem().text());
        } else if (started.interfaces() == 1) {
            text = words.of(
                    "interface-down",
                    application(incident),
                    value(incident.service().name(), PATH_MAX));
        } else {
            text = words.of("interfaces-down", application(incident), started.interfaces());
        }
        // The time of a full limit is that of its first warning.
        lines.add(
                incident.isFullLimit()
                        ? words.of("started.full", text)
                        : words.of("started", text, time(incident.sinceMillis())));
        if (!finding.missing().isEmpty()) {
            lines.add(words.of("missing", value(String.join(", ", finding.missing()), SENTENCE_MAX)));
        }
        Problem problem = finding.problem();
        LargestShare.Kind holder = LargestShare.kindIn(problem);
        if (holder != null) {
            words.find("holder." + holder.externalName(), problem.values()::get)
                    .ifPresent(sentence -> lines.add(value(sentence, SENTENCE_MAX)));
        }
        if (!incident.ofService()) {
            lines.add(words.of("advice", sentence("advice", finding, problem.advice())));
        }
    }

    /** A problem that has no translation keeps its English. A service is named as in patterns, without {@code @@}. */
    private String sentence(String family, Incident.Finding finding, String english) {
        Problem problem = finding.problem();
        String text = target.language() == Language.EN
                ? english
                : words.find(family + "." + problem.reason(), name -> valueOf(problem, name))
                        .map(found -> family.equals("advice") && LargestShare.isLargeIn(problem)
                                ? words.of("holder.advice") + found
                                : found)
                        .map(found -> family.equals("text") ? withCause(found, problem) : found)
                        .orElse(english);
        ServiceKey service = serviceOf(problem);
        return value(service == null ? text : text.replace(service.toString(), path(service)), SENTENCE_MAX);
    }

    /** The console shows a cause apart from its sentence, since it is in English. */
    private String withCause(String text, Problem problem) {
        String cause = problem.values().get("cause");
        return cause == null || text.contains(cause) ? text : words.of("caused", text, cause);
    }

    private static @Nullable ServiceKey serviceOf(Problem problem) {
        Map<String, String> values = problem.values();
        String name = values.get("serviceName");
        return name == null
                ? null
                : new ServiceKey(values.getOrDefault("namespaceId", ""), values.getOrDefault("groupName", ""), name);
    }

    private @Nullable String valueOf(Problem problem, String name) {
        String value = switch (name) {
            case "subject" -> problem.subject();
            case "service" -> Objects.toString(serviceOf(problem), null);
            default -> problem.values().get(name);
        };
        return name.endsWith("Millis") && value != null && value.matches("\\d{1,18}")
                ? time(Long.parseLong(value))
                : value;
    }

    private String endOfOutage(Notice.Ended ended) {
        Incident incident = ended.incident();
        long interfaces = incident.application() == null
                ? 0
                : ended.incidents().stream().filter(Incident::ofInterface).count();
        String service = value(path(incident.service()), PATH_MAX);
        if (ended.stillDown()) {
            return interfaces == 0
                    ? words.of("still-down", service)
                    : words.of("interfaces-still-down", application(incident), interfaces);
        }
        String subject =
                interfaces + ended.othersDown() == 0 ? service : words.of("application", application(incident));
        return words.of(ended.othersDown() == 0 ? "serves" : "serves-partly", subject, ended.othersDown());
    }

    private String end(Incident incident) {
        if (incident.isSickness()) {
            return words.of("ended.sick", value(path(incident.service()), PATH_MAX));
        }
        String subject = value(incident.subject(), PATH_MAX);
        if (incident.is(Problem.Kind.NO_MAJORITY)) {
            return words.of("ended.no-majority", subject);
        }
        String title = words.find("problem." + incident.kind(), name -> null).orElse(incident.kind());
        return words.find("limit." + incident.subject(), name -> null)
                .filter(limit -> incident.is(Problem.Kind.CAPACITY))
                .map(limit -> words.of("ended.limit", limit))
                .orElse(words.of("ended", title, subject));
    }

    private String application(Incident incident) {
        return value(installation.namespace(incident.names().get(0)) + "/" + incident.application(), PATH_MAX);
    }

    private String path(ServiceKey service) {
        return path(service.namespace(), service.group(), service.name());
    }

    private String path(String namespace, String group, String name) {
        return installation.namespace(namespace) + "/" + group + "/" + name;
    }

    private String dated(String line, long millis) {
        return words.of("late", line, time(millis));
    }

    private String time(long millis) {
        return TIME.format(Instant.ofEpochMilli(millis).atZone(installation.zone()));
    }

    /** Slack and Mattermost also read Markdown, which they leave alone between backticks. */
    private String value(String text, int max) {
        StringBuilder safe = new StringBuilder();
        text.replace("://", "\uff1a//")
                .codePoints()
                .limit(max)
                .map(ChatLines::inert)
                .forEach(safe::appendCodePoint);
        if (text.codePointCount(0, text.length()) > max) {
            safe.append('\u2026');
        }
        return target.format() == Format.SLACK ? "`" + safe + "`" : safe.toString();
    }

    private static int inert(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> ' ';
            default -> MARKUP.indexOf(point) < 0 ? point : point + TO_FULL_WIDTH;
        };
    }
}
