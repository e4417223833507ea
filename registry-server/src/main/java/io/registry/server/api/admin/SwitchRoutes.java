package io.registry.server.api.admin;

import io.registry.server.core.command.SwitchOperator;
import io.registry.server.core.persistent.Switches;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import java.util.List;
import java.util.Map;

/** Reading and setting switches, in all versions. */
final class SwitchRoutes {

    private static final String READ = "Returns all switches.";

    private static final Param<String> ENTRY =
            Param.text("entry", "The name of the switch. Setting an unknown one succeeds and changes nothing.");
    private static final Param<String> VALUE = Param.text(
                    "value", "The value. A blank one clears a switch that holds text.")
            .orBlank();
    private static final Param.Given<Boolean> HERE_ONLY = Param.bool(
                    "debug", "Set it on this member only, until it restarts.")
            .orElse(false);

    private final SwitchOperator operator;
    private final Switches switches;

    SwitchRoutes(SwitchOperator operator, Switches switches) {
        this.operator = operator;
        this.switches = switches;
    }

    void addTo(Routes routes) {
        Access inspect = Access.inspect(Subject.ALL);
        routes.under(List.of("/v1/ns/operator", "/v1/ns/ops"), inspect)
                .get("/switches", readV1Operation().costing(Cost.SMALL))
                .with(Access.ADMINISTER)
                .put("/switches", setV1Operation());

        Operation set = setOperation();
        routes.under(List.of("/v2/ns/operator", "/v2/ns/ops"), inspect)
                .get("/switches", readOperation(false).costing(Cost.SMALL))
                .with(Access.ADMINISTER)
                .put("/switches", set);
        routes.under("/v3/admin/ns/ops", inspect)
                .get("/switches", readOperation(true).costing(Cost.SMALL))
                .with(Access.ADMINISTER)
                .put("/switches", set);
    }

    private Operation readV1Operation() {
        return Operation.of(READ, call -> RecordJson.bare(SwitchValues.of(switches, false)))
                .returnsBare(Map.class, String.class, Object.class);
    }

    private Operation readOperation(boolean v3) {
        return Operation.of(READ, call -> RecordJson.success(SwitchValues.of(switches, v3)))
                .returns(Map.class, String.class, Object.class);
    }

    private Operation setV1Operation() {
        return set(ENTRY.orBlank().argument(), VALUE.argument(), Response.OK).returnsText();
    }

    private Operation setOperation() {
        Param.Given<String> value =
                VALUE.map(text -> text.isBlank() ? "" : text).required();
        return set(ENTRY.required(), value, ResultBody.OK).returns(String.class);
    }

    private Operation set(Param.Given<String> entry, Param.Given<String> value, Response done) {
        Handler handler = call -> {
            Params params = call.params();
            set(call, params.get(entry), params.get(value), params.get(HERE_ONLY));
            return done;
        };
        return Operation.of("Sets a switch.", handler).params(entry, value, HERE_ONLY);
    }

    private void set(HttpCall call, String entry, String value, boolean hereOnly) {
        SwitchValidator.Setting setting = SwitchValidator.check(entry, value);
        if (setting != null) {
            call.await(operator.set(setting.entry(), setting.value(), hereOnly));
        }
    }
}
