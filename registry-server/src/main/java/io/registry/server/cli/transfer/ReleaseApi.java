package io.registry.server.cli.transfer;

import io.registry.api.error.RegistryException;
import io.registry.proto.codec.ConfigAnswers;
import io.registry.server.cli.shell.Workers;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.remote.Call;
import io.registry.server.remote.ConfigClient;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.Dialect;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The calls about gray releases of one side. Nacos lists none, and before 3.2.2 has only a beta and tags. */
record ReleaseApi(ConfigClient entries) {

    /** Nacos serves a tagged text from a cache, which follows a write a moment later. */
    private static final Duration CACHE_PAUSE = Duration.ofMillis(100);

    private static final int CACHE_READS_MAX = 30;

    /**
     * @param md5 of the stored text
     * @param text null in a list
     * @param type empty unless it is known to have no plain entry
     * @param modifiedMillis 0 if unknown
     * @param priority the one that it has in Nacos, or would get there as a new release
     */
    record Release(
            GrayRule rule,
            String md5,
            @Nullable String text,
            String dataKey,
            String type,
            long modifiedMillis,
            int priority) {

        /** Returns it as it would be in place of {@code before}, whose priority an operator may have chosen. */
        Release replacing(@Nullable Release before) {
            return before == null || !NacosRules.isNamed(rule) || before.rule.kind() != rule.kind()
                    ? this
                    : new Release(rule, md5, text, dataKey, type, modifiedMillis, before.priority);
        }

        Values values() {
            Map<String, String> fields = Map.of(
                    "content", md5, "encryptedDataKey", dataKey, rule.kind().parameter(), rule.expression());
            return new Values(fields, Values.digest(fields), modifiedMillis);
        }

        @Override
        public String toString() {
            return md5;
        }
    }

    private RemoteServer server() {
        return entries.server();
    }

    boolean isNacos() {
        return entries.isNacos();
    }

    private Dialect dialect() {
        return server().dialect();
    }

    /** Returns whether a client that matches both releases gets the first one on this side. */
    boolean prefers(Release first, Release second) {
        if (!isNacos()) {
            return first.rule().compareTo(second.rule()) < 0;
        }
        return first.priority() == second.priority()
                ? first.rule().name().compareTo(second.rule().name()) < 0
                : first.priority() > second.priority();
    }

    /** Returns why this side would not have such a release as the other has it, or the empty text. */
    String obstacle(ConfigKey key, GrayRule rule) {
        if (!isNacos()) {
            return "";
        }
        if (!dialect().hasNamedReleases() && NacosRules.isNamed(rule)) {
            return "before 3.2.2 Nacos has only a beta and tags, so its clients get the base text there";
        }
        if (!dialect().hasNamedReleases() && rule.tag() != null && key.dataId().startsWith("cipher-")) {
            return "before 3.2.2 Nacos does not show the stored text of an encrypted tag";
        }
        return NacosRules.obstacle(rule);
    }

    /** Returns the releases of a namespace by entry and name; none of Nacos. */
    Map<ConfigKey, Map<String, Release>> list(String namespace) throws RemoteException, InterruptedException {
        Map<ConfigKey, Map<String, Release>> found = new HashMap<>();
        if (isNacos()) {
            return found;
        }
        for (Entry row : entries.releases(namespace)) {
            found.computeIfAbsent(row.key(namespace), any -> new HashMap<>())
                    .put(row.field("grayName"), own(row, null));
        }

        return found;
    }

    /** Returns the names of the releases that Nacos's history shows for an entry, but not as stopped. */
    Set<String> namesInHistory(Listed entry) throws RemoteException, InterruptedException {
        Map<String, Entry> newest = new HashMap<>();
        for (Entry row : dialect().hasReleasesInHistory() ? entries.versions(entry) : List.<Entry>of()) {
            newest.putIfAbsent(releaseOf(entry, row), row);
        }
        newest.remove("");
        newest.values().removeIf(Entry::isDeletion);
        return newest.keySet();
    }

    /** Nacos 3 names the release of a version only in its details. */
    private String releaseOf(Listed entry, Entry row) throws RemoteException, InterruptedException {
        String listed = row.field("grayName");
        if (!listed.isEmpty() || !row.field("publishType").equals("gray")) {
            return listed;
        }
        JsonNode details = entries.findVersion(entry, row.id());
        return details == null ? "" : Json.text(details, "grayName");
    }

    /** Returns a release with its text, or null. */
    @Nullable
    Release read(Listed entry, String name) throws RemoteException, InterruptedException {
        if (isNacos()) {
            if (name.equals(GrayRule.BETA)) {
                return ofNacos(name, server().find(aboutBeta("GET", entry)));
            }
            if (dialect().hasNamedReleases()) {
                return ofNacos(name, server().find(aboutNamed("GET", entry, name)));
            }
            return name.startsWith(GrayRule.TAG_PREFIX) ? tagged(entry, name) : null;
        }
        Entry row = entries.release(entry.key(), name, false).orElse(null);
        return row == null ? null : own(row, text(row.json()));
    }

    private static Release own(Entry row, @Nullable String text) throws RemoteException {
        GrayRule rule = checked(row::rule);
        return new Release(
                rule,
                Json.required(row.json(), "md5"),
                text,
                row.field(Entry.DATA_KEY),
                row.json().path("hasPlainText").asBoolean(true) ? "" : row.field("type"),
                row.millis("modifyTime"),
                NacosRules.priority(rule));
    }

    private static @Nullable Release ofNacos(String name, @Nullable JsonNode row) throws RemoteException {
        if (row == null || !row.isObject()) {
            return null;
        }
        JsonNode stated = Json.embedded(row, "grayRule");
        GrayRule rule = checked(() -> row.hasNonNull("betaIps")
                ? GrayRules.of(name, GrayRule.Kind.ADDRESSES, Json.text(row, "betaIps"))
                : NacosRules.read(name, stated));
        String text = text(row);
        return new Release(
                rule,
                ConfigOperator.md5(text),
                text,
                Json.text(row, "encryptedDataKey"),
                "",
                row.path("modifyTime").asLong(0),
                stated.path("priority").asInt(NacosRules.priority(rule)));
    }

    /** Only the clients' call shows a tagged text. It would show the beta to a caller whose address is in that. */
    private @Nullable Release tagged(Listed entry, String name) throws RemoteException, InterruptedException {
        if (!dialect().servesTagsInV1()) {
            throw RemoteException.unusable("Nacos 3.2.0 and 3.2.1 have no call that shows a tagged text");
        }
        String tag = name.substring(GrayRule.TAG_PREFIX.length());
        GrayRule rule = checked(() -> GrayRules.of(name, GrayRule.Kind.LABELS, GrayClient.TAG_LABEL + "=" + tag));
        ConfigKey key = entry.key();
        try {
            String text = server().text(Call.get(ConfigClient.V1)
                    .with(Map.of("dataId", key.dataId(), "group", key.group(), "tenant", entry.tenant(), "tag", tag))
                    .withHeaders(Map.of("X-Forwarded-For", "0.0.0.0")));
            return new Release(rule, ConfigOperator.md5(text), text, "", "", 0, NacosRules.priority(rule));
        } catch (RemoteException e) {
            if (e.status() != 404 || !e.reason().contains(ConfigAnswers.ABSENT)) {
                throw e;
            }
            return null;
        }
    }

    private static String text(JsonNode row) throws RemoteException {
        Json.required(row, "content");
        return EntryCopy.storedText(row);
    }

    private static GrayRule checked(Supplier<GrayRule> rule) throws RemoteException {
        try {
            return rule.get();
        } catch (RegistryException e) {
            throw RemoteException.unusable(String.valueOf(e.getMessage()));
        }
    }

    /** Fails if this side would refuse the name or the text, as far as it can tell without a write. */
    void check(Listed place, Release release) throws RemoteException, InterruptedException {
        String text = Objects.requireNonNull(release.text());
        entries.check(place, Map.of("content", text, "encryptedDataKey", release.dataKey()), 0);
    }

    /**
     * Starts or replaces a release, which must have its text. This project refuses that if the text has changed since it
     * was read as {@code before}. Nacos gets no condition, since with one it refuses every change of the rule.
     */
    void write(Listed place, Release release, @Nullable Release before) throws RemoteException, InterruptedException {
        GrayRule rule = release.rule();
        Call call = isNacos()
                ? entries.about("POST", NacosRules.isNamed(rule) ? ConfigClient.GRAY : entries.path(), place)
                : entries.releaseChange(place.key(), rule, before == null ? null : before.md5());
        call = call.with("content", Objects.requireNonNull(release.text())).with("encryptedDataKey", release.dataKey());
        call = release.type().isEmpty() ? call : call.with("type", release.type());
        String tag = rule.tag();
        if (!isNacos()) {
            server().call(call);
        } else if (NacosRules.isNamed(rule)) {
            server().call(call.with(
                    NacosRules.params(rule, release.replacing(before).priority())));
        } else if (tag == null) {
            server().call(call.withHeaders(Map.of("betaIps", rule.expression())));
        } else {
            server().call(call.with("tag", tag));
            awaitCache(place, rule.name(), release.md5());
        }
    }

    void stop(Listed place, Release before) throws RemoteException, InterruptedException {
        String name = before.rule().name();
        String tag = before.rule().tag();
        if (!isNacos()) {
            server().call(entries.releaseStop(place.key(), name, before.md5()));
        } else if (before.rule().isBeta()) {
            server().call(aboutBeta("DELETE", place));
        } else if (tag == null || dialect().hasNamedReleases()) {
            server().call(aboutNamed("DELETE", place, name));
        } else {
            // The version that brought them into the history also began to name a tag like a release.
            server().call(entries.about("DELETE", entries.path(), place)
                    .with("tag", dialect().hasReleasesInHistory() ? name : tag));
            awaitCache(place, name, "");
        }
    }

    private void awaitCache(Listed place, String name, String md5) throws RemoteException, InterruptedException {
        for (int reads = 0; reads < CACHE_READS_MAX; reads++) {
            Release served = read(place, name);
            if (md5.equals(served == null ? "" : served.md5())) {
                return;
            }
            Workers.pause(CACHE_PAUSE);
        }
        throw RemoteException.unusable("Nacos has accepted the change, but does not serve it");
    }

    private Call aboutNamed(String method, Listed entry, String name) {
        return entries.about(method, ConfigClient.GRAY, entry).with("grayName", name);
    }

    private Call aboutBeta(String method, Listed entry) {
        return server().speaksV3()
                ? entries.about(method, ConfigClient.V3 + "/beta", entry)
                : entries.about(method, ConfigClient.V1, entry).with("beta", true);
    }
}
