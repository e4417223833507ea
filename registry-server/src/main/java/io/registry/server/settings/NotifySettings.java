package io.registry.server.settings;

import io.registry.server.notify.Format;
import io.registry.server.notify.Language;
import io.registry.server.notify.NotifyConfig;
import io.registry.server.notify.Signatures;
import io.registry.server.notify.Target;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The settings of notifications. {@link Settings} shows none of their values, since a URL may be in the wrong one. */
final class NotifySettings {

    private static final String PREFIX = "registry.notify.";
    private static final String TARGETS = PREFIX + "targets";
    private static final String VERSIONS = "registry.config.history.versions";
    private static final String NOT_SET = "not set";
    private static final int TARGETS_MAX = 8;
    private static final int LABEL_MAX = 45;
    private static final int CONSOLE_MAX = 200;
    private static final List<String> EVENTS = List.of("config", "services", "cluster");

    private NotifySettings() {}

    /** {@code versions} is how many versions of an entry the history keeps. */
    static NotifyConfig read(Settings settings, int versions) {
        List<Target> targets =
                names(settings).stream().map(name -> target(settings, name)).toList();
        Duration problemAfter = settings.duration(
                PREFIX + "problem-after", Duration.ofMinutes(1), Duration.ofSeconds(1), Duration.ofHours(1));
        String label = label(settings);
        String console = console(settings);
        settings.refuseUnknownUnder(
                PREFIX,
                "url, format, secret, language, events, include or exclude, after a name that " + TARGETS + " lists");
        for (Target target : targets) {
            if (versions == 0 && target.events().contains(Target.Events.CONFIG)) {
                throw settings.refusal(
                        VERSIONS, versions, "at least 1, because the target " + target.name() + " is sent the history");
            }
        }
        return new NotifyConfig(targets, problemAfter, label, console);
    }

    /** Messages show it, so a URL in the wrong place is refused. */
    private static String label(Settings settings) {
        String label = settings.text(PREFIX + "label", "");
        if (label.codePointCount(0, label.length()) > LABEL_MAX || label.contains("://")) {
            throw settings.refusal(
                    PREFIX + "label", NOT_SET, "a name of up to " + LABEL_MAX + " characters, such as prod");
        }
        return label;
    }

    /** It is not named console-url, whose variable would be that of the URL of a target named console. */
    private static String console(Settings settings) {
        String name = PREFIX + "console-address";
        if (settings.text(name, "").isEmpty()) {
            return "";
        }
        URI url = url(settings, name);
        String address = url.toString();
        if (url.getRawQuery() != null || address.length() > CONSOLE_MAX) {
            throw settings.refusal(
                    name,
                    NOT_SET,
                    "up to " + CONSOLE_MAX + " characters without a ?, such as https://registry.example.com/nacos/");
        }
        return address.endsWith("/") ? address : address + "/";
    }

    /** Settings ignore case and dashes, so names must differ in more than those. */
    private static List<String> names(Settings settings) {
        List<String> names = lowerCase(settings.list(TARGETS, List.of()));
        long distinct =
                names.stream().map(name -> name.replace("-", "")).distinct().count();
        if (names.size() > TARGETS_MAX
                || distinct < names.size()
                || !names.stream().allMatch(name -> name.matches("[a-z][a-z0-9-]{0,31}"))) {
            throw settings.refusal(
                    TARGETS,
                    NOT_SET,
                    "up to " + TARGETS_MAX + " different names with commas between, each a letter and up to 31 more"
                            + " letters, digits or dashes");
        }
        return names;
    }

    private static Target target(Settings settings, String name) {
        String prefix = PREFIX + name + ".";
        URI url = url(settings, prefix + "url");
        Format format = settings.choice(prefix + "format", Format.JSON);
        String secret = secret(settings, prefix + "secret", format);
        Set<Target.Events> events = events(settings, prefix + "events");
        return new Target(
                name,
                url,
                format,
                secret,
                language(settings, prefix + "language", format),
                events,
                patterns(settings, prefix + "include", events),
                patterns(settings, prefix + "exclude", events));
    }

    private static URI url(Settings settings, String name) {
        try {
            URI url = new URI(settings.text(name, ""));
            if (String.valueOf(url.getScheme()).matches("(?i)https?")
                    && url.getHost() != null
                    && url.getPort() != 0
                    && url.getPort() <= Settings.PORT_MAX
                    && url.getRawUserInfo() == null
                    && url.getRawFragment() == null
                    && url.toString().equals(url.toASCIIString())) {
                return url;
            }
        } catch (URISyntaxException e) {
            // refused below, because this message would quote the URL
        }
        throw settings.refusal(
                name,
                NOT_SET,
                "an http:// or https:// URL in ASCII, without quotes, spaces, a login, a # or an underscore in its host");
    }

    private static String secret(Settings settings, String name, Format format) {
        String secret = settings.text(name, "");
        String rule = switch (format) {
            case JSON ->
                Signatures.isWebhookSecret(secret)
                        ? ""
                        : "for the format json, whsec_ and then the Base64 of 24 to 64 random bytes";
            case DINGTALK, FEISHU ->
                secret.matches("[\\p{Graph}&&[^\"']]*") ? "" : "the robot's secret, without quotes or spaces";
            case SLACK, WECOM -> secret.isEmpty() ? "" : "none, because this format has no signature";
        };
        if (!rule.isEmpty()) {
            throw settings.refusal(name, NOT_SET, rule);
        }
        return secret;
    }

    private static Language language(Settings settings, String name, Format format) {
        Language language = settings.choice(name, Language.EN);
        if (language != Language.EN && format == Format.JSON) {
            throw settings.refusal(name, NOT_SET, "en, because the format json is not translated");
        }
        return language;
    }

    private static Set<Target.Events> events(Settings settings, String name) {
        List<String> events = lowerCase(settings.list(name, EVENTS));
        if (events.isEmpty() || !EVENTS.containsAll(events)) {
            throw settings.refusal(name, NOT_SET, "one or more of config, services and cluster, with commas between");
        }
        return events.stream()
                .map(each -> Target.Events.valueOf(each.toUpperCase(Locale.ROOT)))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Refuses what would silently match nothing, such as quotes, a comment, or patterns with semicolons between. */
    private static List<Target.NamePattern> patterns(Settings settings, String name, Set<Target.Events> events) {
        List<String> patterns = settings.list(name, List.of());
        if (!patterns.isEmpty() && events.equals(Set.of(Target.Events.CLUSTER))) {
            throw settings.refusal(name, NOT_SET, "none, unless the events include config or services");
        }
        if (!patterns.stream().allMatch(each -> each.matches("(?U)[\\w*-]+/[^/]+/.+") && !hasSlip(each))) {
            throw settings.refusal(
                    name,
                    NOT_SET,
                    "patterns such as prod/*/orders-* with commas between, without quotes, spaces or semicolons");
        }
        return patterns.stream()
                .map(each -> each.split("/", 3))
                .map(parts -> new Target.NamePattern(parts[0], parts[1], parts[2]))
                .toList();
    }

    private static boolean hasSlip(String pattern) {
        return !pattern.matches("(?U)[^\\s\"';\uff1b\uff0a\u3001]+");
    }

    private static List<String> lowerCase(List<String> words) {
        return words.stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
    }
}
