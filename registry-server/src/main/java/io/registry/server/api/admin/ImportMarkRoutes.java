package io.registry.server.api.admin;

import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.persistent.AdminCommand;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.List;

/** {@code /v3/admin/core/import/marks}: the memory of the commands {@code import} and {@code export}. Not in Nacos. */
final class ImportMarkRoutes {

    /** Longer than the name of anything that can be stored. */
    private static final int ITEM_MAX = 2_048;

    private static final int REMOTE_MAX = 300;
    private static final int FINGERPRINT_MAX = 128;
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);
    private static final Param.Given<Boolean> CONSISTENT = Param.bool(
                    "consistent", "If true, shows every write that any member has acknowledged. This needs a majority.")
            .orElse(false);

    record ImportMarks(List<ImportMark> marks) {}

    private final PersistentLog log;
    private final PersistentStore store;

    ImportMarkRoutes(PersistentLog log, PersistentStore store) {
        this.log = log;
        this.store = store;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/import/marks", Access.ADMINISTER)
                .get("", listOperation())
                .put("", setOperation())
                .delete("", clearOperation());
    }

    private Operation listOperation() {
        return Operation.of(
                        "Lists the fingerprints that items had when they were last equal here and in another registry.",
                        call -> {
                            if (call.params().get(CONSISTENT)) {
                                call.await(log.catchUp());
                            }
                            return list(call);
                        })
                .costing(call -> call.params().get(CONSISTENT) ? Cost.SCAN_ACROSS_MEMBERS : Cost.SCAN)
                .params(PAGING, CONSISTENT)
                .returns(Page.class, ImportMark.class);
    }

    /** Answers from this member, like the list of entries, so that an export needs no quorum. */
    private Response list(HttpCall call) {
        Paging paging = call.params().get(PAGING);
        return RecordJson.success(
                PageBody.rows(paging.of(store.state().importMarks().values()), mark -> mark));
    }

    private Operation setOperation() {
        return Operation.of("Sets import marks, and removes those with an empty fingerprint.", this::set)
                .body(ImportMarks.class)
                .returns(Boolean.class);
    }

    private Response set(HttpCall call) {
        List<ImportMark> marks = call.json(ImportMarks.class).marks();
        if (marks.size() > ImportMark.BATCH_MAX) {
            throw Params.refusal("marks", marks.size() + " items", "at most " + ImportMark.BATCH_MAX);
        }
        for (ImportMark mark : marks) {
            if (mark.item().isEmpty() || mark.remote().isEmpty()) {
                throw Params.refusal(mark.item().isEmpty() ? "item" : "remote", "empty", "a name");
            }
            NodeLimits.checkText("item", mark.item(), ITEM_MAX);
            NodeLimits.checkText("remote", mark.remote(), REMOTE_MAX);
            NodeLimits.checkText("fingerprint", mark.fingerprint(), FINGERPRINT_MAX);
        }
        call.await(log.propose(new AdminCommand.SetImportMarks(marks)));
        return RecordJson.success(true);
    }

    private Operation clearOperation() {
        return Operation.of("Removes all import marks. The imported items stay.", this::clear)
                .returns(Boolean.class);
    }

    private Response clear(HttpCall call) {
        call.await(log.propose(new AdminCommand.ClearImportMarks()));
        return RecordJson.success(true);
    }
}
