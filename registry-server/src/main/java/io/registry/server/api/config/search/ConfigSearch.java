package io.registry.server.api.config.search;

import io.registry.server.api.config.archives.ConfigArchive;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryFilter;
import io.registry.server.api.config.entries.EntryRow;
import io.registry.server.api.config.entries.LongTexts;
import io.registry.server.archive.ArchiveMetadata;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.SortOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the entries that the caller may read, for a list, an export or batches. */
public final class ConfigSearch {
    private static final Map<String, Comparator<Map.Entry<ConfigKey, ConfigEntry>>> COLUMNS = Map.of(
            "dataId",
            Comparator.comparing(each -> each.getKey().dataId()),
            "group",
            Comparator.comparing(each -> each.getKey().group()),
            "time",
            Comparator.comparingLong(each -> each.getValue().changedMillis()));

    /** The archive of a batch fits the default limit of an upload. */
    private static final int BATCH_BYTES_MAX = 6 << 20;

    /** Their ids take about 4 MB. */
    private static final int BATCHED_MAX = 200_000;

    public static final Param.Given<Boolean> OLD_FORMAT =
            ConfigParams.flag("export", "If true, the archive has the older format of Nacos.");

    public static final Param.Given<Boolean> COMPLETE = Param.bool(
                    "complete", "If true, the call is denied unless you may read all of the namespace, group or name.")
            .orElse(false);

    private static final Param.Given<String> SORT = SortOrder.param(COLUMNS);
    /** About the length of a row without its text. */
    private static final long ROW_CHARS = 400;

    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    public static final ParamGroup<ListQuery> LIST = ParamGroup.of(
            params -> new ListQuery(params.get(PAGING), params.get(EntryFilter.PARAMS), params.get(SORT)),
            EntryFilter.PARAMS,
            SORT,
            PAGING);
    public static final ParamGroup<ExportQuery> EXPORT = ParamGroup.of(
            params -> new ExportQuery(
                    params.get(EntryFilter.PARAMS), params.get(OLD_FORMAT) ? ArchiveMetadata.V1 : ArchiveMetadata.V2),
            EntryFilter.PARAMS,
            OLD_FORMAT);

    record ListQuery(Paging paging, EntryFilter filter, String sort) {}

    record ExportQuery(EntryFilter filter, ArchiveMetadata format) {}

    /**
     * Consecutive entries. The ranges of the batches leave no gap, so their exports miss no entry that is added
     * meanwhile.
     *
     * @param fromEntry as the filter of that name; null for no bound, like {@code beforeEntry}
     */
    public record Batch(
            @Nullable String fromEntry, @Nullable String beforeEntry, List<String> ids) {}

    private final ConfigOperator configuration;
    private final AccessPolicy policy;
    private final LongTexts longTexts;

    public ConfigSearch(ConfigOperator configuration, AccessPolicy policy, LongTexts longTexts) {
        this.longTexts = longTexts;
        this.configuration = configuration;
        this.policy = policy;
    }

    /** Waits outside the limit on scans. */
    public Handler consistentIfAsked(Handler scan) {
        return call -> {
            ConfigParams.catchUpIfAsked(call, configuration);
            return scan.handle(call);
        };
    }

    /** Returns a page of {@link EntryRow}s. */
    public Response list(HttpCall call, boolean withText) {
        ListQuery query = call.params().get(LIST);
        List<Map.Entry<ConfigKey, ConfigEntry>> found = query.filter()
                .matches(configuration.all(), policy.readableEntries(call.caller()))
                .toList();
        Page<Map.Entry<ConfigKey, ConfigEntry>> page = query.paging().of(SortOrder.apply(query.sort(), found, COLUMNS));
        long chars = page.pageItems().stream()
                .mapToLong(each ->
                        ROW_CHARS + (withText ? each.getValue().content().length() : 0))
                .sum();
        return longTexts.encode(chars, () -> Response.jsonUtf8(write(page, withText)));
    }

    private static byte[] write(Page<Map.Entry<ConfigKey, ConfigEntry>> page, boolean withText) {
        return PageBody.write(
                        page,
                        (each, body) ->
                                body.rawValue(RecordJson.bytes(EntryRow.of(each.getKey(), each.getValue(), withText))))
                .toBytes();
    }

    private List<Map.Entry<ConfigKey, ConfigEntry>> findAll(EntryFilter filter, Predicate<ConfigKey> readable) {
        // An archive has no place for the namespace, so a pattern is rejected.
        ConfigNames.namespace(filter.namespace());
        configuration.checkComplete("more to export");
        return filter.matches(configuration.all(), readable).toList();
    }

    public List<Batch> batches(HttpCall call) {
        EntryFilter filter = call.params().get(EntryFilter.PARAMS);
        List<Map.Entry<ConfigKey, ConfigEntry>> found = findAll(filter, policy.readableEntries(call.caller()));
        if (found.size() > BATCHED_MAX) {
            throw Fault.TOO_MUCH_AT_ONCE.refusal(
                    "entries that match", found.size(), "at most " + BATCHED_MAX + "; add a filter");
        }
        List<Batch> batches = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        String from = filter.from();
        int bytes = 0;
        for (Map.Entry<ConfigKey, ConfigEntry> each : found) {
            int more = ConfigArchive.bytes(each);
            if (ids.size() == ConfigArchive.ENTRIES_MAX || (!ids.isEmpty() && bytes + more > BATCH_BYTES_MAX)) {
                String next = each.getKey().group() + "/" + each.getKey().dataId();
                batches.add(new Batch(from, next, ids));
                from = next;
                ids = new ArrayList<>();
                bytes = 0;
            }
            ids.add(Long.toString(each.getValue().id()));
            bytes += more;
        }
        if (!ids.isEmpty()) {
            batches.add(new Batch(from, filter.before(), ids));
        }
        return batches;
    }

    /** Returns the names of the gray releases whose entries match; one without a plain entry stands for that. */
    private SortedMap<ConfigKey, List<String>> releases(EntryFilter filter, Predicate<ConfigKey> readable) {
        SortedMap<ConfigKey, List<String>> names = new TreeMap<>();
        for (Map.Entry<ConfigKey, GrayRelease> each : configuration.gray().within(filter.namespace())) {
            ConfigKey key = each.getKey();
            ConfigEntry entry = Objects.requireNonNullElse(
                    configuration.get(key), each.getValue().entry());
            if (readable.test(key) && filter.test().test(Map.entry(key, entry))) {
                names.computeIfAbsent(key, any -> new ArrayList<>())
                        .add(each.getValue().name());
            }
        }
        return names;
    }

    public Response export(HttpCall call) {
        ExportQuery query = call.params().get(EXPORT);
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        Set<Long> ids = query.filter().ids();
        List<Map.Entry<ConfigKey, ConfigEntry>> found = findAll(query.filter(), readable);
        if (found.size() < ids.size()) {
            throw Fault.NO_ENTRY.on(Fault.badParameter(
                    "ids", found.size() + " of " + ids.size() + " found", "ids from a current list"));
        }
        byte[] zip = ConfigArchive.write(found, query.format(), releases(query.filter(), readable));
        return new Response(
                200,
                "application/zip",
                Map.of("Content-Disposition", "attachment;filename=nacos_config_export.zip"),
                zip,
                new byte[0],
                new byte[0]);
    }
}
