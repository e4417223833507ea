package io.registry.server.api.config.entries;

import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;

/** Tells whether a write would be refused, so that a caller can check many before it makes the first. */
public record CheckRoutes(ConfigOperator configuration) {

    public static final Param.Given<Long> NEW_ENTRIES = Param.natural(
                    "newEntries", "Also checks that there is room for so many more entries.")
            .orElse(0L);

    public void addTo(Routes routes) {
        routes.under("/v3/admin/cs/config", Access.configure(ConfigParams.ENTRY))
                .post("/check", checkOperation());
    }

    private Operation checkOperation() {
        return Operation.of(
                        "Checks the permission, name and text of a publication, or without content of a removal. Writes nothing.",
                        this::check)
                .params(ConfigParams.KEY, ConfigCalls.DRAFT, NEW_ENTRIES)
                .carrying(configuration.textBytesMax())
                .returns(Boolean.class);
    }

    private Response check(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        Draft draft = call.params().get(ConfigCalls.DRAFT);
        if (draft.text() != null) {
            configuration.checks().check(key, draft);
        }
        checkRoom(call, configuration);
        return EntryOperations.TRUE;
    }

    public static void checkRoom(HttpCall call, ConfigOperator configuration) {
        // The sum with the present entries must fit an int.
        configuration.checks().checkRoom((int) Math.min(call.params().get(NEW_ENTRIES), Integer.MAX_VALUE / 2));
    }
}
