package io.registry.server.api.config.history;

import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryFilter;
import io.registry.server.audit.WriteOutcomes;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Glob;
import io.registry.server.auth.Resource;
import io.registry.server.core.config.Heal;
import io.registry.server.core.config.HistoryOperator;
import io.registry.server.core.config.Rollbacks;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.Rewind;
import io.registry.server.core.query.Page;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The calls under {@code /v3/admin/cs/history} that Nacos lacks. They take back a change, a deletion, or all changes of a
 * namespace since a point in time, and purge versions.
 *
 * <p><b>Threading</b>: a write blocks a Tomcat thread until the Raft log commits.
 */
public final class RollbackRoutes {

    static final Param.Given<Long> VERSION = VersionRoutes.VERSION_ID.required();
    private static final Param<String> CAS = Param.text(
                    "casMd5",
                    "Writes only if the base text has this MD5; if empty, only if the entry is absent. May also be a header.")
            .orBlank();
    private static final Param<String> CAS_HEADER = CAS.inHeader();
    private static final Param<String> NAMESPACE_ID = Param.text("namespaceId", "The namespace.");

    /** Has no default, so that a misspelled parameter does not take back the default namespace. */
    private static final Param.Given<String> NAMESPACE = NAMESPACE_ID.required();

    private static final Param.Given<Long> AT = Param.natural(
                    "atMillis", "The time, in epoch milliseconds. Changes made at that very time stay.")
            .required();
    private static final Param<String> TOKEN = Param.text(
                    "token", "The token of a preview. If the plan has changed since, the status is 409.")
            .orBlank();
    private static final Param.Given<Boolean> EVEN_IF_INCOMPLETE = Param.bool(
                    "evenIfIncomplete",
                    "Takes back what is known, although the history is incomplete. Otherwise the status is 409.")
            .orElse(false);

    /** Filters of other calls. Ignoring one would take back more than the caller means to. */
    private static final Param<?>[] FILTERS = Stream.of("dataId", "group", "groupName")
            .map(name -> Param.text(name, "Not offered: any value is rejected."))
            .toArray(Param<?>[]::new);

    private static final Param<String> ONE_VERSION = Param.text("nid", "Not offered: any value is rejected.");

    private static final Subject REWOUND = call -> Resource.of(
            new ConfigKey(Objects.requireNonNullElse(call.params().get(NAMESPACE_ID), ""), Resource.ALL, Resource.ALL));

    private final HistoryOperator history;
    private final ConfigCalls calls;
    private final RollbackCalls rollbacks;
    private final AccessPolicy policy;

    public RollbackRoutes(ConfigCalls calls, RollbackCalls rollbacks, AccessPolicy policy) {
        this.policy = policy;
        this.history = calls.configuration().history();
        this.calls = calls;
        this.rollbacks = rollbacks;
    }

    public void addTo(Routes routes) {
        routes.under("/v3/admin/cs/history", Access.configure(ConfigParams.ENTRY))
                .post("/rollback", RollbackCalls.healing(rollBackOperation()))
                .with(Access.browse(ConfigParams.ALL_ENTRIES))
                .get("/deleted", deletedOperation(), Watch.LOCAL)
                .with(Access.inspect(REWOUND))
                .get("/rewind", previewOperation())
                .with(Access.configure(REWOUND))
                .post("/rewind", rewindOperation())
                .with(Access.ADMINISTER.audited(Audit.BY_HANDLER))
                .delete("", purgeOperation());
    }

    private Operation rollBackOperation() {
        return Operation.of(
                        "Stores a version of an entry again, also of a deleted one. A conflict has status 409.",
                        rollbacks::rollBack)
                .params(ConfigParams.KEY, VERSION, CAS, CAS_HEADER, ConfigCalls.MESSAGE)
                .returns(Boolean.class);
    }

    public static Input[] condition() {
        return new Input[] {CAS, CAS_HEADER};
    }

    public static Precondition.Exact expectedMd5(HttpCall call) {
        return Precondition.ofExpectedMd5(ConfigCalls.headerOrParameter(call, CAS, CAS_HEADER));
    }

    private Operation purgeOperation() {
        return Operation.of(
                        "Erases all versions of an entry for good, and returns their number. The present text stays. Status 409 while it has gray releases.",
                        this::purge)
                .params(ConfigParams.KEY, ONE_VERSION)
                .returns(Integer.class);
    }

    private Response purge(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        call.params().refuse("none, since a purge erases all versions of the entry", ONE_VERSION);
        return RecordJson.success(
                call.await(WriteOutcomes.audited(history.purge(key), key.toString(), calls.auditor(call))));
    }

    private static Params unfiltered(HttpCall call) {
        call.params().refuse("none, since this call is about a whole namespace", FILTERS);
        return call.params();
    }

    private Operation deletedOperation() {
        return Operation.of(
                        "Lists the version that restores each deleted entry of a namespace, the newest first.",
                        this::deleted)
                .params(ConfigParams.NAMESPACE, EntryFilter.KEYWORD, VersionRoutes.PAGING)
                .params(FILTERS)
                .returns(Page.class, VersionRow.class);
    }

    private Response deleted(HttpCall call) {
        Params params = unfiltered(call);
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        Predicate<String> keyword = Glob.containing(params.get(EntryFilter.KEYWORD));
        var deleted = history.deleted(params.get(ConfigParams.NAMESPACE)).stream()
                .filter(version ->
                        readable.test(version.key()) && EntryFilter.mentions(version.key(), version.entry(), keyword))
                .toList();
        return ResultBody.success(
                VersionRow.page(params.get(VersionRoutes.PAGING).of(deleted)));
    }

    private Operation previewOperation() {
        return Operation.of("Shows what taking a namespace back to a point in time would do.", this::preview)
                .params(NAMESPACE, AT, VersionRoutes.PAGING, ConfigParams.CONSISTENT)
                .params(FILTERS)
                .returns(RewindReport.class);
    }

    private Response preview(HttpCall call) {
        Params params = unfiltered(call);
        ConfigParams.catchUpIfAsked(call, calls.configuration());
        Rewind plan = history.preview(params.get(NAMESPACE), params.get(AT));
        return RecordJson.success(
                RewindReport.preview(plan, history.grayReleasesAfter(plan), params.get(VersionRoutes.PAGING)));
    }

    private Operation rewindOperation() {
        return Operation.of(
                        "Takes all entries of a namespace back to a point in time, atomically, and heals.",
                        this::rewind)
                .costing(Cost.SCAN)
                .params(NAMESPACE, AT, TOKEN, EVEN_IF_INCOMPLETE)
                .params(FILTERS)
                .returns(RewindReport.class);
    }

    private Response rewind(HttpCall call) {
        Params params = unfiltered(call);
        String namespace = params.get(NAMESPACE);
        long at = params.get(AT);
        Consumer<String> auditor = calls.auditor(call);
        call.await(calls.configuration().catchUp());
        Rollbacks.RefreshPlan plan = rollbacks.refresh(
                call,
                Heal.ALWAYS,
                history.preview(namespace, at).steps().stream()
                        .map(step -> new Rollbacks.Transition(step.key(), step.current(), step.target()))
                        .toList());
        CompletionStage<HistoryOperator.Rewound> write = history.rewind(
                call.origin(), namespace, at, params.get(TOKEN), params.get(EVEN_IF_INCOMPLETE), plan.refresh());
        CompletionStage<RewindReport> report = WriteOutcomes.audited(
                        write, "namespaceId=" + namespace + " atMillis=" + at, auditor)
                .thenApply(done -> {
                    done.plan().steps().forEach(step -> auditor.accept(detail(step)));
                    return RewindReport.done(done, history.grayReleasesAfter(done.plan()), plan.warning());
                });
        return RecordJson.success(call.await(report));
    }

    private static String detail(Rewind.Step step) {
        ConfigVersion version = step.version();
        return step.key() + (version == null ? " deleted" : " version=" + version.id());
    }
}
