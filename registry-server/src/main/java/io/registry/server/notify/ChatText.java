package io.registry.server.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import java.util.List;

/**
 * Writes a message for a chat robot: a line for each of the first notices, and the counts of the others. Every value
 * from outside passes {@link #value}, so that no provider takes it for a mention or for markup.
 */
record ChatText(Format format, String cluster) {

    static final int LINES_MAX = 10;

    /** WeCom takes the least, 2,048 bytes. */
    private static final int BYTES_MAX = 2_000;

    /** For the counts and the warning of a gap. */
    private static final int CLOSING_BYTES = 250;

    // In code points. With these, the heading and any one line fit.
    private static final int NAME_MAX = 45;
    private static final int PATH_MAX = 130;
    private static final int MESSAGE_MAX = 100;
    private static final int SENTENCE_MAX = 350;

    private static final String MARKUP = "<>&@[]`";
    private static final int TO_FULL_WIDTH = 0xFEE0;

    /** With {@code countsOnly}, the text names no entry, service or user. */
    String of(Message message, boolean countsOnly) {
        StringBuilder text = new StringBuilder("[registry] ").append(value(cluster, NAME_MAX));
        List<Notice> notices = message.notices();
        int listed = 0;
        while (listed < Math.min(notices.size(), LINES_MAX)) {
            Notice notice = notices.get(listed);
            String line = "\n" + line(notice);
            if ((countsOnly && !(notice instanceof Notice.Greeting))
                    || (text + line).getBytes(UTF_8).length > BYTES_MAX - CLOSING_BYTES) {
                break;
            }
            text.append(line);
            listed++;
        }
        List<Notice> rest = notices.subList(listed, notices.size());
        String heading = listed == 0 ? "\n" : "\nNot listed: ";
        long changes = count(rest, Notice.Change.class) + message.furtherChanges();
        addCount(text, heading, count(rest, Notice.Started.class), "new problem", "");
        addCount(text, heading, count(rest, Notice.Ended.class), "problem", " no longer reported");
        addCount(text, heading, changes, "change", " of configuration");
        if (message.afterGap()) {
            text.append("\nChanges may be missing, because the history no longer holds them.");
        }
        return text.toString();
    }

    private static long count(List<Notice> notices, Class<? extends Notice> kind) {
        return notices.stream().filter(kind::isInstance).count();
    }

    private static void addCount(StringBuilder text, String heading, long count, String noun, String rest) {
        if (count > 0) {
            text.append(heading + count + " " + noun + (count == 1 ? "" : "s") + rest + ".");
        }
    }

    private String line(Notice notice) {
        if (notice instanceof Notice.Change change) {
            return line(change.version());
        }
        if (notice instanceof Notice.Started started) {
            return "Problem: " + value(started.finding().text(), SENTENCE_MAX);
        }
        if (notice instanceof Notice.Ended ended) {
            Incident incident = ended.incident();
            return "No longer reported: "
                    + (incident.isMore()
                            ? "the further problems that were too many to announce."
                            : incident.kind() + " " + value(incident.subject(), PATH_MAX));
        }
        return "Notifications for the target " + value(((Notice.Greeting) notice).target(), NAME_MAX)
                + " will arrive here.";
    }

    private String line(ConfigVersion version) {
        ConfigKey key = version.key();
        String change = switch (version.change()) {
            case CREATED -> "Created ";
            case UPDATED -> "Updated ";
            case DELETED -> "Deleted ";
        };
        return change
                + optional("gray release ", version.grayName(), NAME_MAX)
                + (version.grayName().isEmpty() ? "" : " of ")
                + value(key.namespace() + "/" + key.group() + "/" + key.dataId(), PATH_MAX)
                + optional(" by ", version.user(), NAME_MAX)
                + optional(" from ", version.address(), NAME_MAX)
                + optional(": ", version.message(), MESSAGE_MAX);
    }

    private String optional(String label, String text, int max) {
        return text.isBlank() ? "" : label + value(text, max);
    }

    /** Slack and Mattermost also read Markdown, which they leave alone between backticks. */
    private String value(String text, int max) {
        StringBuilder safe = new StringBuilder();
        text.replace("://", "\uff1a//")
                .codePoints()
                .limit(max)
                .map(ChatText::inert)
                .forEach(safe::appendCodePoint);
        if (text.codePointCount(0, text.length()) > max) {
            safe.append('\u2026');
        }
        return format == Format.SLACK ? "`" + safe + "`" : safe.toString();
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
