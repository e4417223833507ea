package io.registry.server.traffic;

import io.registry.server.core.command.TrafficOperator;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.query.Discovery;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.List;
import java.util.stream.Stream;

/** {@code /v3/admin/ns/zone}: names networks. Not in Nacos. */
final class ZoneRoutes {

    /** Enough for all networks that a zone may have, in their longest spelling. */
    private static final int NETWORKS_CHARS_MAX = 16_384;

    private static final Param.Given<String> NAME =
            Param.text("name", "The zone.").required();
    private static final Param.Given<List<String>> NETWORKS = Param.text(
                    "networks", "All its networks, separated by commas, such as 10.1.0.0/16,fd00:1::/32.")
            .where(text -> text.length() <= NETWORKS_CHARS_MAX, "at most " + NETWORKS_CHARS_MAX + " characters")
            .map(text ->
                    Stream.of(text.split(",", -1)).map(String::strip).distinct().toList())
            .required();

    record ZoneRow(String name, List<String> networks) {

        static ZoneRow of(Zone zone) {
            return new ZoneRow(zone.name(), zone.networks());
        }
    }

    private final TrafficOperator operator;
    private final Discovery discovery;

    ZoneRoutes(TrafficOperator operator, Discovery discovery) {
        this.operator = operator;
        this.discovery = discovery;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns/zone", Access.operate(Subject.ALL))
                .put("", putOperation())
                .delete("", removeOperation())
                .with(Access.inspect(Subject.ALL))
                .get("/list", listOperation(), Watch.LOCAL);
    }

    private Operation putOperation() {
        return Operation.of("Creates a zone, or replaces its networks.", this::put)
                .params(NAME, NETWORKS)
                .returns(ZoneRow.class);
    }

    private Response put(HttpCall call) {
        Zone zone = new Zone(name(call.params()), call.params().get(NETWORKS));
        call.await(operator.putZone(zone));
        return RecordJson.success(ZoneRow.of(zone));
    }

    private Operation removeOperation() {
        return Operation.of("Removes a zone, and returns whether there was one.", this::remove)
                .params(NAME)
                .returns(Boolean.class);
    }

    private Response remove(HttpCall call) {
        call.params().refuse("none, because the whole zone is removed", NETWORKS);
        return RecordJson.success(call.await(operator.removeZone(name(call.params()))));
    }

    private Operation listOperation() {
        return Operation.of("Lists the zones, by name.", this::list).returns(ZoneRow[].class);
    }

    private Response list(HttpCall call) {
        return RecordJson.success(
                discovery.traffic().zones().values().stream().map(ZoneRow::of).toList());
    }

    private static String name(Params params) {
        params.refuse(
                "none, because a zone holds for all services",
                ServiceNames.NAME,
                ServiceNames.GROUP,
                ServiceNames.NAMESPACE);
        return params.get(NAME);
    }
}
