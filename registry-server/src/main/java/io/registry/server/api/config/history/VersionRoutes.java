package io.registry.server.api.config.history;

import io.registry.api.error.RegistryException;
import io.registry.proto.json.Utf8Json;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryRow;
import io.registry.server.api.config.entries.LongTexts;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.HistoryOperator;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.Watch;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Nacos's calls under {@code cs/history}, which read the versions of an entry. A call is authorized for the entry that it
 * names, so an id never leads to a version of another one.
 */
public final class VersionRoutes {

    static final Param<Long> VERSION_ID = Param.natural("nid", "The id of a version, from the entry's history.");

    static final Param.Given<String> CHANGE_SET = Param.text("id", "The id of a change set.")
            .where(id -> id.matches("[0-9a-f]{16}"), "the id of a change set, which has 16 hexadecimal digits")
            .required();

    private static final Param.Given<Long> VERSION = VERSION_ID.required();
    private static final Param.Given<Long> ENTRY_ID =
            Param.natural("id", "The id of the entry, not of a version.").required();
    private static final Param<String> SEARCH = Param.choice(
            "search", "Lists the versions. Without it, nid is required.", List.of("accurate"), Function.identity());

    static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    private static final String LIST = "Lists the versions of an entry without their texts, the newest first.";
    private static final String ONE =
            "Returns a version: the first text of an entry, or the text before a change or deletion.";
    private static final String PREVIOUS = "Returns the newest version of an entry.";
    private static final String ENTRIES = "Lists the entries of a namespace that you may read, without their texts.";

    private static final Access READ = Access.inspect(ConfigParams.ENTRY);
    private static final Access BROWSE = Access.browse(ConfigParams.ALL_ENTRIES);

    /** What the API versions answer in their own ways. */
    private enum Api {
        V1,
        V2,
        V3;

        Response success(Object data) {
            return this == V1 ? Response.jsonUtf8(RecordJson.bytes(data)) : RecordJson.success(data);
        }

        Response absent(RegistryException reason) {
            return switch (this) {
                case V1 -> Response.jsonUtf8(new byte[0]);
                case V2 -> ResultBody.NULL;
                case V3 -> throw reason;
            };
        }

        Response ofAnotherEntry() {
            return this == V1
                    ? Response.text(403, "Please check dataId and group.")
                    : ResultBody.error(
                            403, ResultBody.Code.ACCESS_DENIED, "Please check dataId, group or namespaceId.");
        }
    }

    private final ConfigOperator configuration;
    private final HistoryOperator history;
    private final LongTexts longTexts;
    private final AccessPolicy policy;

    public VersionRoutes(ConfigOperator configuration, LongTexts longTexts, AccessPolicy policy) {
        this.policy = policy;
        this.configuration = configuration;
        this.history = configuration.history();
        this.longTexts = longTexts;
    }

    public void addTo(Routes routes) {
        addV1(routes);
        add(routes, List.of("/v2/cs/history"), Api.V2, Watch.NEVER);
        add(routes, List.of("/v3/admin/cs/history", "/v3/console/cs/history"), Api.V3, Watch.LOCAL);
        routes.under("/v3/admin/cs/history", Access.browse(ConfigParams.ALL_ENTRIES))
                .get("/changeSet", changeSetOperation());
    }

    private void addV1(Routes routes) {
        routes.under("/v1/cs/history", READ)
                .get("", readV1Operation())
                .get("/previous", previous(Api.V1).returnsBare(VersionRow.class))
                .with(BROWSE)
                .get("/configs", entriesV1Operation());
    }

    private void add(Routes routes, List<String> bases, Api api, Watch watch) {
        routes.under(bases, READ)
                .get("/list", listOperation(), watch)
                .get("", versionOperation(api))
                .get("/detail", diffOperation(api))
                .get("/previous", orNull(api, previous(api).returns(VersionRow.class)))
                .with(BROWSE)
                .get("/configs", entriesOperation());
    }

    private static Operation orNull(Api api, Operation operation) {
        return api == Api.V2 ? operation.returns(Void.class) : operation;
    }

    private Operation previous(Api api) {
        return Operation.of(PREVIOUS, call -> previous(call, api))
                .costing(Cost.SMALL)
                .params(ConfigParams.KEY, ENTRY_ID);
    }

    private Operation listOperation() {
        return Operation.of(LIST, call -> ResultBody.success(list(call)))
                .params(ConfigParams.KEY, PAGING)
                .returns(Page.class, VersionRow.class);
    }

    private Utf8Json list(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        return VersionRow.page(call.params().get(PAGING).of(history.versions(key)));
    }

    private Operation readV1Operation() {
        Handler listOrOne = call -> call.params().get(SEARCH) == null
                ? version(call, Api.V1, this::withText)
                : Response.jsonUtf8(list(call).toBytes());
        return Operation.of("Returns a version of an entry; with search a list of them.", listOrOne)
                .costing(call -> call.params().get(SEARCH) == null ? Cost.SMALL : Cost.SCAN)
                .params(ConfigParams.KEY, VERSION_ID, SEARCH, PAGING)
                .returnsBare(VersionRow.class)
                .returnsBare(Page.class, VersionRow.class);
    }

    private Operation versionOperation(Api api) {
        return orNull(
                api,
                Operation.of(ONE, call -> version(call, api, this::withText))
                        .costing(Cost.SMALL)
                        .params(ConfigParams.KEY, VERSION)
                        .returns(VersionRow.class));
    }

    private Response version(HttpCall call, Api api, Function<ConfigVersion, Object> row) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        long id = call.params().get(VERSION);
        ConfigVersion version = history.version(id);
        if (version == null) {
            return api.absent(Fault.NO_VERSION.on(VERSION.refusal(id, "the id of a version in the history of " + key)));
        }
        return version.key().equals(key) ? success(api, version, row) : api.ofAnotherEntry();
    }

    private Response previous(HttpCall call, Api api) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        long id = call.params().get(ENTRY_ID);
        for (ConfigVersion version : history.versions(key)) {
            if (version.gray() == null && version.entry().id() == id) {
                return success(api, version, this::withText);
            }
        }
        return api.absent(ENTRY_ID.refusal(id, "the id that " + key + " has in one of its versions"));
    }

    private Response success(Api api, ConfigVersion version, Function<ConfigVersion, Object> row) {
        // A row may also hold the text that followed, which is usually about as long.
        return longTexts.encode(2L * version.entry().content().length(), () -> api.success(row.apply(version)));
    }

    private VersionRow withText(ConfigVersion version) {
        return VersionRow.of(version, configuration.encryption().text(version.key(), version.entry()));
    }

    private Operation diffOperation(Api api) {
        return orNull(
                api,
                Operation.of(
                                "Returns a version with the texts before and after its change.",
                                call -> version(call, api, this::diff))
                        .costing(Cost.SMALL)
                        .params(ConfigParams.KEY, VERSION)
                        .returns(VersionDiff.class));
    }

    private VersionDiff diff(ConfigVersion version) {
        // The entry is read first, so that a change between the two reads is among the versions.
        GrayRelease release = version.gray() == null ? null : configuration.release(version.key(), version.grayName());
        ConfigEntry next =
                version.gray() == null ? configuration.get(version.key()) : release == null ? null : release.entry();
        GrayRule nextRule = release == null ? null : release.rule();
        ConfigVersion following = history.next(version);
        if (following != null) {
            next = following.entry();
            nextRule = following.gray();
        }
        return VersionDiff.of(version, next, nextRule, configuration.encryption());
    }

    private Operation changeSetOperation() {
        return Operation.of(
                        "Lists the versions of a change set that you may read, with the texts before and after it.",
                        this::changeSet)
                .params(ConfigParams.NAMESPACE, CHANGE_SET, PAGING)
                .returns(Page.class, VersionDiff.class);
    }

    private Response changeSet(HttpCall call) {
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        call.await(configuration.catchUp());
        Page<ConfigVersion> page = call.params()
                .get(PAGING)
                .of(history
                        .changeSet(
                                call.params().get(ConfigParams.NAMESPACE),
                                call.params().get(CHANGE_SET))
                        .stream()
                        .filter(version -> readable.test(version.key()))
                        .toList());
        return longTexts.encode(
                page.pageItems().stream()
                        .mapToLong(each -> 2L * each.entry().content().length())
                        .sum(),
                () -> ResultBody.success(
                        PageBody.write(page, (version, body) -> body.rawValue(RecordJson.bytes(diff(version))))));
    }

    private Operation entriesV1Operation() {
        return Operation.of(ENTRIES, call -> Response.jsonUtf8(entries(call).toBytes()))
                .params(ConfigParams.NAMESPACE)
                .returnsBare(EntryRow[].class);
    }

    private Operation entriesOperation() {
        return Operation.of(ENTRIES, call -> ResultBody.success(entries(call)))
                .params(ConfigParams.NAMESPACE)
                .returns(EntryRow[].class);
    }

    private Utf8Json entries(HttpCall call) {
        String namespace = ConfigNames.namespace(call.params().get(ConfigParams.NAMESPACE));
        Utf8Json body = new Utf8Json(1024).beginArray();
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        ConfigKey.within(namespace, configuration.all()).forEach((key, entry) -> {
            if (readable.test(key)) {
                PageBody.checkRoom(body, PageBody.BYTES_MAX, "a page of /v3/admin/cs/config/list");
                body.rawValue(RecordJson.bytes(EntryRow.of(key, entry, false)));
            }
        });
        return body.endArray();
    }
}
