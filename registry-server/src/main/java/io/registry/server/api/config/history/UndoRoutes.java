package io.registry.server.api.config.history;

import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryAccess;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ChangeSets;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Heal;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code /v3/admin/cs/history/undo}: takes a change set back with another one.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the Raft log commits.
 */
public final class UndoRoutes {

    /** Ignoring one would take back more than the caller means to. */
    private static final Param<?>[] FILTERS = Stream.of("dataId", "group", "groupName", "nid", "casMd5")
            .map(name -> Param.text(name, "Not offered: any value is rejected."))
            .toArray(Param<?>[]::new);

    private final RollbackCalls rollbacks;
    private final ChangeSetCalls changeSets;
    private final ConfigOperator configuration;

    public UndoRoutes(RollbackCalls rollbacks) {
        this.rollbacks = rollbacks;
        this.changeSets = rollbacks.changeSets();
        this.configuration = changeSets.calls().configuration();
    }

    public void addTo(Routes routes) {
        Operation preview = Operation.of(
                "Tells what undoing a change set would do to each entry, or fails as that would.", this::preview);
        Operation undo = Operation.of(
                        "Takes a change set back with another one, which heals. Status 409 if one of its entries has changed since.",
                        this::undo)
                .costing(Cost.SCAN)
                .params(ConfigCalls.MESSAGE);
        routes.under("/v3/admin/cs/history/undo", Access.PER_ITEM)
                .get("", described(preview))
                .post("", described(undo));
    }

    private static Operation described(Operation operation) {
        return operation
                .params(ConfigParams.NAMESPACE, VersionRoutes.CHANGE_SET)
                .params(FILTERS)
                .returns(ChangeSetReport.class);
    }

    private Response preview(HttpCall call) {
        ChangeSets.Checked checked = changeSets.check(call, plan(call, Rule.INSPECT, ""), Rule.INSPECT);
        if (checked.result().isRefused()) {
            return ChangeSetReport.response(checked.result());
        }
        changeSets.sets().checkRoom(checked);
        return ChangeSetReport.response(new ChangeSet.Result(null, checked.outcomes()));
    }

    private Response undo(HttpCall call) {
        ChangeSet set = plan(call, Rule.OPERATE, call.params().get(ConfigCalls.MESSAGE));
        return rollbacks.apply(call, Heal.ALWAYS, changeSets.check(call, set, Rule.OPERATE));
    }

    private ChangeSet plan(HttpCall call, Rule rule, String message) {
        call.params().refuse("none, since a change set is undone as a whole", FILTERS);
        String id = call.params().get(VersionRoutes.CHANGE_SET);
        call.await(configuration.catchUp());
        List<ConfigVersion> changes =
                configuration.history().changeSet(call.params().get(ConfigParams.NAMESPACE), id);
        EntryAccess.authorizeUnnamed(
                changeSets.policy(),
                call,
                rule,
                changes.stream().map(ConfigVersion::key).toList());
        return rollbacks.plans().undo(id, changes, message);
    }
}
