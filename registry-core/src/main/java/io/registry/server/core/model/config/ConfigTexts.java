package io.registry.server.core.model.config;

import org.jspecify.annotations.Nullable;

/**
 * All texts of a configuration entry at one moment. Queries, listeners, polls and reports must all ask {@link #pick}: if
 * two of them disagreed, a client would read the entry without end.
 *
 * @param plain what clients outside the gray releases get; null if there is none
 * @param loss null unless the entry is lost
 */
public record ConfigTexts(ConfigKey key, @Nullable ConfigEntry plain, GrayReleases gray, Losses.@Nullable Mark loss) {

    /**
     * What one client gets.
     *
     * @param rule that of the gray release; null for the plain text
     * @param changedMillis of the latest change of any text of the entry
     */
    public record Served(ConfigEntry entry, @Nullable GrayRule rule, String type, long changedMillis) {

        public boolean isBeta() {
            return rule != null && rule.isBeta();
        }

        public @Nullable String tag() {
            return rule == null ? null : rule.tag();
        }
    }

    /** Returns null if the entry does not exist for this client. */
    public @Nullable Served pick(GrayClient client) {
        GrayRelease release = gray.pick(key, client);
        ConfigEntry entry = release != null ? release.entry() : client.onlyTagged() ? null : plain;
        return entry == null
                ? null
                : new Served(
                        entry,
                        release == null ? null : release.rule(),
                        (plain == null ? entry : plain).type(),
                        Math.max(gray.changedMillis(), plain == null ? 0 : plain.changedMillis()));
    }

    /** Returns the MD5 of the text that a client gets; empty if it gets none. */
    public String md5(GrayClient client) {
        Served served = pick(client);
        return served == null ? "" : served.entry().md5();
    }

    /** Returns whether the entry or one of its gray releases has the content with this MD5. */
    public boolean has(String md5) {
        return plain != null && plain.md5().equals(md5) || gray.hasText(md5);
    }

    /** Returns whether the entry is lost, and a listener keeps its content. A gray release from after the loss does reach it. */
    public boolean spares(GrayClient client, String md5) {
        if (loss == null || md5.isEmpty()) {
            return false;
        }
        Served served = pick(client);
        return served == null
                || loss.md5s().contains(md5)
                        && (served.rule() == null || served.entry().changedMillis() < loss.atMillis());
    }

    /** Returns the texts as they would be with another rule. A new release has an empty text. */
    public ConfigTexts planning(GrayRule rule) {
        GrayRelease present = gray.named(rule.name());
        ConfigEntry entry = present == null ? new ConfigEntry("", "", "", "", "", 0, 0, 0) : present.entry();
        return new ConfigTexts(key, plain, gray.with(new GrayRelease(rule, entry)), loss);
    }

    /** Returns whether no client gets a text. */
    public boolean isAbsent() {
        return plain == null && gray.isEmpty();
    }
}
