package io.registry.server.api.admin;

import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Ends an upgrade. {@code finalizer} completes with the cluster's feature level. */
record UpgradeRoutes(Supplier<CompletionStage<Integer>> finalizer) {

    record Finalized(int featureLevel) {}

    void addTo(Routes routes) {
        routes.under("/v3/admin/core/cluster/upgrade", Access.ADMINISTER).post("/finalize", finalizeOperation());
    }

    private Operation finalizeOperation() {
        return Operation.of(
                        "Raises the feature level to that of the members' version, which rules out a downgrade.",
                        this::finalizeUpgrade)
                .returns(Finalized.class);
    }

    private Response finalizeUpgrade(HttpCall call) {
        return RecordJson.success(new Finalized(call.await(finalizer.get())));
    }
}
