package io.registry.server.api.config;

import io.registry.proto.codec.ConfigAnswers;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.persistent.ConfigEntry;
import io.registry.server.core.persistent.ConfigKey;
import io.registry.server.core.query.Page;
import io.registry.server.http.Access;
import io.registry.server.http.Dialect;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import io.registry.server.http.V1Result;
import io.registry.server.http.Watch;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@code /v1/cs}, {@code /v2/cs} and the {@code cs} paths of v3: entries, one by one and in lists. */
final class ConfigRoutes {

    private static final String ADMIN = "/v3/admin/cs/config";
    private static final String CONSOLE = "/v3/console/cs/config";
    static final List<String> V3 = List.of(ADMIN, CONSOLE);

    private static final String ABSENT_V2 =
            "{\"code\":20004,\"message\":\"resource not found\",\"data\":\"" + ConfigAnswers.ABSENT + "\"}\n";
    private static final Response TRUE_V1 = Response.jsonUtf8(RecordJson.bytes(true));
    private static final Response TRUE = RecordJson.success(true);
    private static final String ZIP = "application/zip";

    private static final String LEFT_OUT =
            "this call of the configuration is not offered here (expected: one that openapi.json describes;"
                    + " gray releases, approval and quotas are left out)";

    /** The HTTP date format. */
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private static final Param<String> SHOW = Param.text(
            "show", "With all, returns the entry with its details as JSON, or an empty body if it is absent.");
    private static final Param.Given<Boolean> EXPORT =
            ConfigParams.flag("exportV2", "If true, exports entries as a zip archive.");
    private static final Param.Given<Boolean> IMPORT =
            ConfigParams.flag("import", "If true, imports the zip archive in the body.");
    private static final Param.Given<Boolean> BETA = ConfigParams.flag("beta", "Not offered: true gets status 501.");
    private static final Param.Given<Boolean> CLONE =
            ConfigParams.flag("clone", "If true, clones the entries that the JSON body names.");
    private static final Param<String> DELETE_BY = Param.text(
            "delType",
            "With ids, removes the entries that ids names. Any other value removes the one entry that the call names.");

    private static final Access READ = Access.discover(ConfigParams.ENTRY);
    private static final Access LIST =
            Access.discover(ConfigParams.ALL_ENTRIES).except(EntryFilter::spansNamespaces, Rule.ANY_CLIENT);
    private static final Access WRITE = Access.configure(ConfigParams.ENTRY);

    private final ConfigCalls calls;
    private final ConfigSearch search;
    private final ConfigBatches batches;
    private final NamespaceComparison comparison;
    private final ConfigPolls polls;
    private final LongTexts longTexts;

    /** Sends an audit event for each change to {@code record}. */
    ConfigRoutes(
            ConfigOperator configuration,
            ConfigPolls polls,
            LongTexts longTexts,
            AccessPolicy policy,
            Consumer<? super RegistryEvent> record) {
        this.calls = new ConfigCalls(configuration, record);
        this.search = new ConfigSearch(configuration, policy, longTexts);
        this.batches = new ConfigBatches(calls, policy);
        this.comparison = new NamespaceComparison(configuration, policy);
        this.polls = polls;
        this.longTexts = longTexts;
    }

    void addTo(Routes routes) {
        addV1(routes);
        Operation publish = Operation.of("Creates or replaces an entry.", call -> publish(call, TRUE))
                .params(ConfigParams.KEY, ConfigCalls.DRAFT, ConfigCalls.CONDITION, ConfigCalls.VARIANTS)
                .carrying(calls.configuration().textBytesMax())
                .returns(Boolean.class);
        Operation remove = Operation.of("Removes an entry.", call -> remove(call, TRUE))
                .params(ConfigParams.KEY, ConfigCalls.CONDITION, ConfigCalls.VARIANTS)
                .returns(Boolean.class);
        routes.under("/v2/cs/config", READ)
                .get(
                        "",
                        Operation.of("Returns the text of an entry.", this::readV2)
                                .params(ConfigParams.KEY, ConfigCalls.TAG)
                                .returns(String.class))
                .with(WRITE)
                .post("", publish)
                .delete("", remove)
                .with(LIST)
                .get(
                        "/searchDetail",
                        Operation.of("Lists entries, with their texts.", routes.limited(this::listWithTexts))
                                .params(ConfigSearch.LIST)
                                .returnsBare(Page.class, EntryRow.class));
        routes.under("/v3/client/cs/config", READ).get("", detail(200));
        addV3Lists(routes);
        routes.under(V3, READ)
                .get("", detail(404))
                .with(WRITE)
                .post("", publish)
                .delete("", remove)
                .with(Access.configure(ConfigImport.TARGET))
                .post(
                        "/import",
                        importing(
                                        "Imports a zip archive of entries.",
                                        routes.limited(call -> RecordJson.success(importArchive(call))))
                                .returns(ConfigImport.Report.class));
        // A path of its own: an older member would ignore a parameter, and import.
        routes.under(ADMIN, Access.discover(ConfigImport.TARGET))
                .post(
                        "/import/preview",
                        uploading(
                                        "Shows what importing a zip archive would change. Writes nothing.",
                                        routes.limited(
                                                call -> RecordJson.success(new ConfigImport(calls, call).preview())))
                                .returns(ImportPreview.class));
        leaveOut(routes.under("/v1/cs", Access.OPEN), Response.text(501, LEFT_OUT));
        leaveOut(
                routes.under(List.of("/v2/cs", "/v3/client/cs", "/v3/admin/cs", "/v3/console/cs"), Access.OPEN),
                ResultBody.error(501, ResultBody.Code.SERVER_ERROR, LEFT_OUT));
    }

    /** Nacos spells some of these differently in its admin and console APIs. */
    private void addV3Lists(Routes routes) {
        Operation list = Operation.of(
                        "Lists entries, without their texts.",
                        routes.limited(call -> ResultBody.success(search.list(call, false))))
                .params(ConfigSearch.LIST)
                .returns(Page.class, EntryRow.class);
        routes.under(List.of(ADMIN + "/list", CONSOLE + "/list", CONSOLE + "/searchDetail"), LIST)
                .get("", list, Watch.LOCAL);
        routes.under(List.of(ADMIN + "/export", CONSOLE + "/export2"), Access.discover(ConfigParams.ALL_ENTRIES))
                .get(
                        "",
                        Operation.of("Exports entries as a zip archive.", routes.limited(this::export))
                                .params(ConfigSearch.EXPORT)
                                .returnsFile(ZIP));
        routes.under(ADMIN, Access.discover(ConfigParams.ALL_ENTRIES))
                .get(
                        "/batches",
                        Operation.of(
                                        "Divides the entries that match into batches that fit one export, clone or removal.",
                                        routes.limited(call -> RecordJson.success(
                                                search.batches(call.params().get(EntryFilter.PARAMS)))))
                                .params(EntryFilter.PARAMS)
                                .returns(ConfigSearch.Batch[].class))
                .get(
                        "/compare",
                        Operation.of(
                                        "Compares the entries of two namespaces. Needs the permission to read both.",
                                        routes.limited(comparison::compare))
                                .params(NamespaceComparison.QUERY)
                                .returns(NamespaceComparison.Report.class));
        routes.under(List.of(ADMIN + "/batch", CONSOLE + "/batchDelete"), Access.ANY_CLIENT)
                .delete(
                        "",
                        Operation.of(
                                        "Removes entries by their ids. Needs the permission to change each.",
                                        routes.limited(call -> removeByIds(call, TRUE)))
                                .params(ConfigParams.IDS, ConfigParams.NAMESPACE, ConfigCalls.REMOVAL)
                                .returns(Boolean.class));
        routes.under(ADMIN, Access.ANY_CLIENT)
                .post("/clone", cloning(routes, ConfigBatches.AdminCopy[].class, ConfigBatches.AdminCopy::asCopy))
                .post(
                        "/clone/preview",
                        Operation.of(
                                        "Shows what a clone would change, and writes nothing. Needs its permissions, and that to read each copy.",
                                        routes.limited(call -> RecordJson.success(batches.previewCopy(call))))
                                .params(ConfigBatches.TARGET_NAMESPACE)
                                .body(ConfigBatches.AdminCopy[].class)
                                .returns(ImportPreview.class));
        routes.under(CONSOLE, Access.ANY_CLIENT)
                .post("/clone", cloning(routes, ConfigBatches.Copy[].class, copy -> copy));
    }

    private <T> Operation cloning(Routes routes, Class<T[]> body, Function<T, ConfigBatches.Copy> asCopy) {
        return Operation.of(
                        "Copies entries into a namespace. Needs the permission to read each original and to change each copy.",
                        routes.limited(call -> RecordJson.success(batches.copy(call, body, asCopy))))
                .params(ConfigBatches.TARGET_NAMESPACE, ConfigImport.POLICY)
                .body(body)
                .returns(ConfigImport.Report.class);
    }

    /** In v1 a parameter selects the operation. Those that only some operations require are declared optional first. */
    private void addV1(Routes routes) {
        Access readOrList = Access.discover(
                        call -> (lists(call) || exports(call) ? ConfigParams.ALL_ENTRIES : ConfigParams.ENTRY).of(call))
                .except(call -> lists(call) && !exports(call) && EntryFilter.spansNamespaces(call), Rule.ANY_CLIENT);
        Access writeOrImport = Access.configure(
                        call -> (imports(call) ? ConfigImport.TARGET : ConfigParams.ENTRY).of(call))
                .except(ConfigRoutes::clones, Rule.ANY_CLIENT);
        Handler export = routes.limited(this::export);
        Handler searchTexts = routes.limited(this::readV1);
        Handler importArchive = routes.limited(call -> resultV1(importArchive(call)));
        Handler copy = routes.limited(call -> resultV1(batches.copy(call, ConfigBatches.Copy[].class, each -> each)));
        Handler removeByIds = routes.limited(call -> removeByIds(call, V1Result.success(true)));
        routes.under("/v1/cs", readOrList)
                .get(
                        "/configs",
                        Operation.of(
                                        "Returns the text of an entry; with search a list, and with exportV2 an archive.",
                                        call -> exports(call)
                                                ? export.handle(call)
                                                : lists(call) && EntryFilter.readsTexts(call.params())
                                                        ? searchTexts.handle(call)
                                                        : readV1(call))
                                .params(
                                        ConfigSearch.LIST,
                                        EXPORT,
                                        ConfigSearch.EXPORT,
                                        ConfigParams.KEY,
                                        SHOW,
                                        ConfigCalls.TAG,
                                        BETA)
                                .returnsText()
                                .returnsBare(EntryRow.class)
                                .returnsBare(Page.class, EntryRow.class)
                                .returnsFile(ZIP))
                .with(READ)
                .get(
                        "/configs/catalog",
                        Operation.of(
                                        "Returns the details of an entry without its text, or null if it is absent.",
                                        this::catalog)
                                .params(ConfigParams.KEY)
                                .returnsBare(V1Result.class, CatalogRow.class)
                                .returnsBare(V1Result.class, Void.class))
                .with(writeOrImport)
                .post(
                        "/configs",
                        importing(
                                        "Creates or replaces an entry, imports an archive, or clones entries.",
                                        call -> imports(call)
                                                ? importArchive.handle(call)
                                                : clones(call) ? copy.handle(call) : publish(call, TRUE_V1))
                                .params(IMPORT, ConfigParams.DATA_ID, ConfigCalls.CONTENT)
                                .params(
                                        ConfigParams.KEY,
                                        ConfigCalls.DRAFT,
                                        ConfigCalls.CONDITION,
                                        ConfigCalls.VARIANTS,
                                        CLONE,
                                        ConfigBatches.TARGET_NAMESPACE)
                                .body(ConfigBatches.Copy[].class)
                                .upload(Dialect.FORM)
                                .returnsBare(Boolean.class)
                                .returnsBare(V1Result.class, ConfigImport.Report.class))
                .with(WRITE.except(ConfigRoutes::removesByIds, Rule.ANY_CLIENT))
                .delete(
                        "/configs",
                        Operation.of(
                                        "Removes an entry, or with delType several.",
                                        call -> removesByIds(call) ? removeByIds.handle(call) : remove(call, TRUE_V1))
                                .params(
                                        ConfigParams.DATA_ID,
                                        ConfigParams.KEY,
                                        DELETE_BY,
                                        ConfigParams.IDS,
                                        ConfigCalls.CONDITION,
                                        ConfigCalls.REMOVAL)
                                .returnsBare(Boolean.class)
                                .returnsBare(V1Result.class, Boolean.class))
                .with(Access.ANY_CLIENT)
                .post("/configs/listener", polls.operation())
                .with(Access.OPEN)
                .get(
                        "/health",
                        Operation.of("Returns UP.", call -> Response.text(200, "UP"))
                                .returnsText());
    }

    private static void leaveOut(RouteGroup group, Response refusal) {
        Operation refuse = Operation.of("Refuses a call that is not offered.", call -> refusal);
        group.get("/{**}", refuse).post("/{**}", refuse).put("/{**}", refuse).delete("/{**}", refuse);
    }

    private Operation importing(String summary, Handler handler) {
        return uploading(summary, handler).params(ConfigImport.POLICY, ConfigImport.SKIP_INVALID);
    }

    private Operation uploading(String summary, Handler handler) {
        return Operation.of(summary, handler)
                .params(ConfigImport.NAMESPACE, ConfigParams.NAMESPACE)
                .carrying(calls.configuration().textBytesMax())
                .upload(ZIP)
                .upload(Dialect.MULTIPART);
    }

    private Operation detail(int absentStatus) {
        return Operation.of(
                        "Returns an entry with its details, or code 20004 if it is absent.",
                        call -> detail(call, absentStatus))
                .params(ConfigParams.KEY, ConfigCalls.TAG)
                .returns(EntryRow.class);
    }

    private Response remove(HttpCall call, Response done) {
        calls.remove(call);
        return done;
    }

    private Response removeByIds(HttpCall call, Response done) {
        batches.remove(call);
        return done;
    }

    private static Response resultV1(ConfigImport.Report report) {
        return Response.jsonUtf8(RecordJson.bytes(new V1Result<>(200, "success", report)));
    }

    private static boolean removesByIds(HttpCall call) {
        return "ids".equals(call.params().get(DELETE_BY));
    }

    /** An import comes first, in the permission as in the handler. */
    private static boolean clones(HttpCall call) {
        return !imports(call) && call.params().get(CLONE);
    }

    private static boolean lists(HttpCall call) {
        return call.params().text(EntryFilter.SEARCH.name()) != null;
    }

    private static boolean exports(HttpCall call) {
        return call.params().get(ConfigSearch.OLD_FORMAT) || call.params().get(EXPORT);
    }

    private static boolean imports(HttpCall call) {
        return call.params().get(IMPORT);
    }

    private Response listWithTexts(HttpCall call) {
        return search.list(call, true);
    }

    private Response export(HttpCall call) {
        return search.export(call.params().get(ConfigSearch.EXPORT));
    }

    private ConfigImport.Report importArchive(HttpCall call) {
        return new ConfigImport(calls, call).run();
    }

    private Response publish(HttpCall call, Response done) {
        calls.publish(call);
        return done;
    }

    private Response readV1(HttpCall call) {
        Params params = call.params();
        if (params.get(BETA)) {
            return Response.text(501, LEFT_OUT);
        }
        if (lists(call)) {
            return listWithTexts(call);
        }
        ConfigEntry entry = calls.get(call);
        if ("all".equals(params.get(SHOW))) {
            return Response.jsonUtf8(
                    entry == null ? new byte[0] : encode(entry, () -> RecordJson.bytes(row(call, entry))));
        }
        if (entry == null) {
            return Response.jsonUtf8(404, (ConfigAnswers.ABSENT + "\n").getBytes(StandardCharsets.US_ASCII));
        }
        return withHeaders(encode(entry, () -> Response.text(200, entry.text())), entry);
    }

    private <T> T encode(ConfigEntry entry, Supplier<T> response) {
        return longTexts.encode(entry.text().length(), response);
    }

    private static Response withHeaders(Response response, ConfigEntry entry) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Config-Type", entry.type());
        headers.put("Content-MD5", entry.md5());
        headers.put("Last-Modified", DATE.format(Instant.ofEpochMilli(entry.changedMillis())));
        // Older versions stored any text. Tomcat would drop such a header, and log the key on every read.
        if (entry.encryptedDataKey().chars().allMatch(c -> c <= 0xff)) {
            headers.put("Encrypted-Data-Key", entry.encryptedDataKey());
        }
        return response.with(headers).uncached();
    }

    private Response readV2(HttpCall call) {
        ConfigEntry entry = calls.get(call);
        return entry == null
                ? Response.bare(404, ABSENT_V2)
                : withHeaders(encode(entry, () -> RecordJson.success(entry.text())), entry);
    }

    private Response detail(HttpCall call, int absentStatus) {
        ConfigEntry entry = calls.get(call);
        return entry == null
                ? ResultBody.error(absentStatus, ResultBody.Code.NOT_FOUND, ConfigAnswers.ABSENT)
                : encode(entry, () -> RecordJson.success(row(call, entry)));
    }

    private Response catalog(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        ConfigEntry entry = calls.configuration().get(key);
        return V1Result.success(
                entry == null
                        ? null
                        : CatalogRow.of(entry, calls.configuration().history().newest(key)));
    }

    private static EntryRow row(HttpCall call, ConfigEntry entry) {
        return EntryRow.of(call.params().get(ConfigParams.KEY), entry, true);
    }
}
