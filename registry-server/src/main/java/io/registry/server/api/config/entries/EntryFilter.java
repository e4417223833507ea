package io.registry.server.api.config.entries;

import io.registry.server.auth.Glob;
import io.registry.server.auth.Resource;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.Subject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a list or an export asks for. Every parameter that is given narrows it, under any of its names.
 *
 * @param scope the names asked for, each of which may be a pattern
 * @param ids empty for any
 */
public record EntryFilter(
        ConfigKey scope,
        Set<Long> ids,
        @Nullable String from,
        @Nullable String before,
        Predicate<Map.Entry<ConfigKey, ConfigEntry>> test) {

    private static final String BLUR = "blur";
    private static final String PATTERN = "; * matches any text, unless the search is accurate.";

    private static final int PATTERN_MAX = 512;

    private static final int VALUES_MAX = 32;

    public static final Param<String> SEARCH = Param.text(
            "search",
            "With blur, the default, filters are patterns, and the namespace * searches all that you may read; with accurate or any other value, they match exactly.");

    public static final Param<String> KEYWORD = Param.text(
                    "keyword",
                    "Only entries whose name, group, description, application or one of whose tags contains this, in any case; * matches any text.")
            .where(text -> text.length() <= PATTERN_MAX, "at most " + PATTERN_MAX + " characters");
    private static final Param<String> FROM =
            position("fromEntry", "Only entries from this group/dataId on, ordered by group and then by name.");
    private static final Param<String> BEFORE = position("beforeEntry", "Only entries before this group/dataId.");

    private static final Param<Boolean> GENERATED = Param.bool(
            "generated", "Only the definitions, mappings and revisions that Dubbo writes; if false, only the others.");

    private static final Param<Set<Long>> EXCEPT = Param.text("exceptIds", "Leaves out these ids, separated by commas.")
            .map(list -> ConfigParams.ids("exceptIds", list));

    /** An entry passes if one of its values fits one that the parameter names. */
    private record Criterion(Param<List<String>> param, BiFunction<ConfigKey, ConfigEntry, List<String>> values) {}

    private static final List<Criterion> TEXT = criteria(
            "Only entries whose whole text matches, such as *redis*" + PATTERN,
            List::of,
            (key, entry) -> List.of(entry.text()),
            "configDetail",
            "config_detail",
            "content");

    /** The text comes last, since it costs most. */
    private static final List<Criterion> CRITERIA = Stream.of(
                    criteria("Only this name" + PATTERN, List::of, (key, entry) -> List.of(key.dataId()), "dataId"),
                    criteria(
                            "Only this group" + PATTERN,
                            List::of,
                            (key, entry) -> List.of(key.group()),
                            "group",
                            "groupName"),
                    criteria(
                            "Only this application" + PATTERN,
                            List::of,
                            (key, entry) -> List.of(entry.application()),
                            "appName"),
                    criteria(
                            "Only these types, separated by commas.",
                            EntryFilter::types,
                            (key, entry) -> List.of(entry.type()),
                            "type",
                            "types"),
                    criteria(
                            "Only entries with one of these tags, separated by commas" + PATTERN,
                            ConfigOperator::tags,
                            (key, entry) -> entry.tags(),
                            "configTags",
                            "config_tags"),
                    criteria(
                            "Only this description" + PATTERN,
                            List::of,
                            (key, entry) -> List.of(entry.description()),
                            "desc"),
                    TEXT)
            .flatMap(List::stream)
            .toList();

    public static final ParamGroup<EntryFilter> PARAMS = ParamGroup.of(
            EntryFilter::read,
            Stream.<Input>concat(
                            Stream.of(
                                    SEARCH,
                                    ConfigParams.NAMESPACE,
                                    ConfigParams.IDS,
                                    EXCEPT,
                                    KEYWORD,
                                    FROM,
                                    BEFORE,
                                    GENERATED),
                            CRITERIA.stream().map(Criterion::param))
                    .toArray(Input[]::new));

    public static final Subject SUBJECT = call -> Resource.of(scope(call.params()));

    public String namespace() {
        return scope.namespace();
    }

    /** Returns the entries that are readable and match, in order. It walks only what the exact names leave. */
    public Stream<Map.Entry<ConfigKey, ConfigEntry>> matches(
            SortedMap<ConfigKey, ConfigEntry> all, Predicate<ConfigKey> readable) {
        return range(all).entrySet().stream().filter(each -> readable.test(each.getKey()) && test.test(each));
    }

    private SortedMap<ConfigKey, ConfigEntry> range(SortedMap<ConfigKey, ConfigEntry> all) {
        String namespace = scope.namespace();
        String group = scope.group();
        if (namespace.contains(Resource.ALL)) {
            return all;
        }
        if (group.contains(Resource.ALL)) {
            return ConfigKey.within(namespace, all);
        }
        return scope.dataId().contains(Resource.ALL)
                ? all.subMap(new ConfigKey(namespace, group, ""), new ConfigKey(namespace, group + '\0', ""))
                : all.subMap(scope, new ConfigKey(namespace, group, scope.dataId() + '\0'));
    }

    private static ConfigKey scope(Params params) {
        return new ConfigKey(
                params.get(ConfigParams.NAMESPACE),
                params.text("group", params.text("groupName", Resource.ALL)),
                params.text("dataId", Resource.ALL));
    }

    private static List<Criterion> criteria(
            String description,
            Function<String, List<String>> split,
            BiFunction<ConfigKey, ConfigEntry, List<String>> values,
            String... names) {
        return Arrays.stream(names)
                .map(name -> Param.text(
                                name, name.equals(names[0]) ? description : "Another name for " + names[0] + ".")
                        .where(text -> text.length() <= PATTERN_MAX, "at most " + PATTERN_MAX + " characters")
                        .map(split)
                        .where(list -> list.size() <= VALUES_MAX, "at most " + VALUES_MAX + " values"))
                .map(param -> new Criterion(param, values))
                .toList();
    }

    private static Param<String> position(String name, String description) {
        return Param.text(name, description)
                .where(text -> text.length() <= PATTERN_MAX, "at most " + PATTERN_MAX + " characters")
                .where(text -> text.contains("/"), "group/dataId");
    }

    private static int compare(ConfigKey key, String position) {
        String[] names = position.split("/", 2);
        return key.compareTo(new ConfigKey(key.namespace(), names[0], names[1]));
    }

    public static boolean mentions(ConfigKey key, ConfigEntry entry, Predicate<String> keyword) {
        return Stream.of(key.dataId(), key.group(), entry.description(), entry.application())
                        .anyMatch(keyword)
                || entry.tags().stream().anyMatch(keyword);
    }

    private static List<String> types(String list) {
        return ConfigOperator.tags(list).stream()
                .map(name -> Objects.requireNonNullElse(ConfigOperator.type(name), name))
                .toList();
    }

    public static boolean spansNamespaces(HttpCall call) {
        return call.params().get(ConfigParams.NAMESPACE).contains("*");
    }

    private static EntryFilter read(Params params) {
        BiPredicate<String, String> fits =
                Objects.requireNonNullElse(params.get(SEARCH), BLUR).equalsIgnoreCase(BLUR)
                        ? Glob::fits
                        : String::equals;
        String namespace = params.get(ConfigParams.NAMESPACE);
        Set<Long> ids = params.get(ConfigParams.IDS);
        Predicate<Map.Entry<ConfigKey, ConfigEntry>> test =
                each -> fits.test(namespace, each.getKey().namespace())
                        && (ids.isEmpty() || ids.contains(each.getValue().id()));
        Set<Long> except = params.get(EXCEPT);
        if (except != null) {
            test = test.and(each -> !except.contains(each.getValue().id()));
        }
        String from = params.get(FROM);
        String before = params.get(BEFORE);
        test = test.and(each -> (from == null || compare(each.getKey(), from) >= 0)
                && (before == null || compare(each.getKey(), before) < 0));
        Boolean generated = params.get(GENERATED);
        if (generated != null) {
            test = test.and(each ->
                    Dubbo.isGenerated(each.getKey().group(), each.getKey().dataId()) == generated);
        }
        if (params.get(KEYWORD) != null) {
            Predicate<String> keyword = Glob.containing(params.get(KEYWORD));
            test = test.and(each -> mentions(each.getKey(), each.getValue(), keyword));
        }
        for (Criterion criterion : CRITERIA) {
            List<String> wanted = params.get(criterion.param());
            if (wanted != null && !wanted.isEmpty()) {
                test = test.and(each -> criterion.values().apply(each.getKey(), each.getValue()).stream()
                        .anyMatch(value -> wanted.stream().anyMatch(pattern -> fits.test(pattern, value))));
            }
        }
        return new EntryFilter(scope(params), ids, from, before, test);
    }
}
