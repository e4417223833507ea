package io.registry.server.api.config;

import io.registry.server.api.config.archives.ArchiveSyntax;
import io.registry.server.api.config.archives.ConfigBatches;
import io.registry.server.api.config.archives.ConfigImport;
import io.registry.server.api.config.entries.Absence;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryAccess;
import io.registry.server.api.config.entries.EntryOperations;
import io.registry.server.api.config.entries.LongTexts;
import io.registry.server.api.config.gray.GrayRoutes;
import io.registry.server.api.config.history.RollbackCalls;
import io.registry.server.api.config.listeners.ConfigPolls;
import io.registry.server.api.config.search.ConfigSearch;
import io.registry.server.api.config.search.NamespaceComparison;
import io.registry.server.api.config.search.TextSearch;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.Operation;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import io.registry.server.http.Watch;
import java.util.List;
import java.util.function.LongSupplier;

/** {@code /v1/cs}, {@code /v2/cs} and the {@code cs} paths of v3: the table of entries, lists and archives. */
public final class ConfigRoutes {

    private static final String LEFT_OUT =
            "this call of the configuration is not offered here (expected: one that openapi.json describes;"
                    + " approval and quotas are left out)";
    private static final Response LEFT_OUT_V1 = Response.text(501, LEFT_OUT);

    private static final Access READ = Access.inspect(ConfigParams.ENTRY);
    private static final Access WRITE = Access.configure(ConfigParams.ENTRY);

    private final EntryOperations entries;
    private final ListOperations lists;
    private final TextSearch texts;
    private final ArchiveOperations archives;
    private final GrayRoutes gray;
    private final ConfigPolls polls;
    private final RollbackCalls rollbacks;

    ConfigRoutes(
            ConfigCalls calls,
            RollbackCalls rollbacks,
            ConfigPolls polls,
            LongTexts longTexts,
            AccessPolicy policy,
            LongSupplier nanos) {
        ConfigOperator configuration = calls.configuration();
        ConfigSearch search = new ConfigSearch(configuration, policy, longTexts);
        this.entries = new EntryOperations(calls, longTexts);
        this.lists = new ListOperations(
                search, new ConfigBatches(calls, policy), new NamespaceComparison(configuration, policy, nanos));
        this.texts = new TextSearch(configuration, policy);
        this.archives = new ArchiveOperations(calls, search, new ArchiveSyntax(configuration, nanos), policy);
        this.gray = new GrayRoutes(calls, rollbacks, longTexts, policy);
        this.polls = polls;
        this.rollbacks = rollbacks;
    }

    public void addTo(Routes routes) {
        addV1(routes);
        Operation publish = RollbackCalls.offer(entries.publishOperation(), rollbacks::publish);
        Operation remove = RollbackCalls.offer(entries.removeOperation(), rollbacks::remove);
        routes.under("/v2/cs/config", READ)
                .get("", entries.readV2Operation())
                .with(WRITE)
                .post("", publish)
                .with(WRITE.except(ConfigCalls::stopsBeta, Rule.OPERATE))
                .delete("", remove)
                .with(EntryAccess.LIST)
                .get("/searchDetail", lists.listWithTextsOperation());
        routes.under("/v3/client/cs/config", READ).get("", entries.readV3Operation());
        addV3Lists(routes);
        routes.under(ConfigParams.ADMIN, READ).get("", entries.detailOperation(Absence.ADMIN));
        routes.under(ConfigParams.CONSOLE, READ).get("", entries.detailOperation(Absence.CONSOLE));
        routes.under(ConfigParams.V3, WRITE)
                .post("", publish)
                .delete("", remove)
                .with(Access.of(Rule.IMPORT, ConfigImport.TARGET).audited(Audit.NONE))
                .post("/import", archives.importOperation().costing(Cost.SCAN));
        routes.under(ConfigParams.ADMIN, WRITE).put("/metadata", entries.describeOperation());
        routes.under(ConfigParams.ADMIN, Access.browse(ConfigImport.TARGET).audited(Audit.NONE))
                .post("/import/preview", archives.previewOperation().costing(Cost.SCAN));
        gray.addTo(routes);
        leaveOut(routes.under("/v1/cs", Access.OPEN), LEFT_OUT_V1);
        leaveOut(
                routes.under(List.of("/v2/cs", "/v3/client/cs", "/v3/admin/cs", "/v3/console/cs"), Access.OPEN),
                ResultBody.error(501, ResultBody.Code.SERVER_ERROR, LEFT_OUT));
    }

    private void addV1(Routes routes) {
        V1ConfigOperations v1 = new V1ConfigOperations(entries, lists, archives, gray);
        routes.under("/v1/cs", V1ConfigOperations.GET_ACCESS)
                .get("/configs", v1.getOperation())
                .with(READ)
                .get("/configs/catalog", entries.catalogOperation().costing(Cost.SMALL))
                .with(V1ConfigOperations.POST_ACCESS)
                .post("/configs", RollbackCalls.refuse(v1.postOperation()))
                .with(V1ConfigOperations.DELETE_ACCESS)
                .delete("/configs", RollbackCalls.refuse(v1.deleteOperation()))
                .with(Access.PER_ITEM)
                .post("/configs/listener", polls.operation())
                .with(Access.OPEN)
                .get("/health", healthOperation());
    }

    /** Nacos spells some of these differently in its admin and console APIs. */
    private void addV3Lists(Routes routes) {
        routes.under(
                        List.of(
                                ConfigParams.ADMIN + "/list",
                                ConfigParams.CONSOLE + "/list",
                                ConfigParams.CONSOLE + "/searchDetail"),
                        EntryAccess.LIST.except(call -> call.params().get(ConfigSearch.COMPLETE), Rule.INSPECT))
                .get("", lists.listOperation(), Watch.LOCAL);
        routes.under(List.of(ConfigParams.ADMIN + "/export", ConfigParams.CONSOLE + "/export2"), EntryAccess.BROWSE)
                .get("", archives.exportOperation());
        routes.under(ConfigParams.ADMIN, EntryAccess.BROWSE)
                .get("/batches", lists.batchesOperation())
                .get("/compare", lists.compareOperation())
                .get("/compare/keys", lists.compareByKeyOperation())
                .get("/compare/pairs", lists.comparePairsOperation())
                .with(EntryAccess.LIST)
                .get("/grep", texts.operation());
        routes.under(List.of(ConfigParams.ADMIN + "/batch", ConfigParams.CONSOLE + "/batchDelete"), Access.PER_ITEM)
                .delete("", RollbackCalls.refuse(lists.removeByIdsOperation()));
        routes.under(ConfigParams.ADMIN, Access.PER_ITEM)
                .post("/clone", lists.adminCloneOperation().costing(Cost.SCAN))
                .post("/clone/preview", lists.previewCloneOperation().costing(Cost.SCAN));
        routes.under(ConfigParams.CONSOLE, Access.PER_ITEM)
                .post("/clone", lists.consoleCloneOperation().costing(Cost.SCAN));
    }

    private static Operation healthOperation() {
        return Operation.of("Returns UP.", call -> Response.text(200, "UP")).returnsText();
    }

    private static void leaveOut(RouteGroup group, Response refusal) {
        Operation refuse = Operation.of("Refuses a call that is not offered.", call -> refusal);
        group.get("/{**}", refuse).post("/{**}", refuse).put("/{**}", refuse).delete("/{**}", refuse);
    }
}
