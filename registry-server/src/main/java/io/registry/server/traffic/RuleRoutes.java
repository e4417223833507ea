package io.registry.server.traffic;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.TrafficOperator;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.query.Discovery;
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
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/traffic}: the rule of a service, or the default of a namespace. Not in Nacos. */
final class RuleRoutes {

    private static final ParamGroup<ServiceKey> SCOPE = ServiceNames.SERVICE_OR_DEFAULT;
    private static final Param.Given<Boolean> NEARBY = Param.bool(
                    "nearby", "Show a consumer only its own zone while that is large enough.")
            .orElse(TrafficRule.NONE.nearby());
    private static final Param.Given<Integer> MIN_INSTANCES = Param.integer(
                    "minInstances", "How many instances that can be called a zone needs.")
            .orElse(TrafficRule.NONE.minInstances());
    private static final Param.Given<Integer> MIN_PERCENT = Param.integer(
                    "minPercent", "The share that a zone needs of the mean weight of the zones that have any.")
            .orElse(TrafficRule.NONE.minPercent());
    private static final Param.Given<Integer> WARM_UP = Param.integer(
                    "warmUpSeconds", "The time after which a new instance has its full weight.")
            .orElse(TrafficRule.NONE.warmUpSeconds());
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    private final TrafficOperator operator;
    private final Discovery discovery;

    RuleRoutes(TrafficOperator operator, Discovery discovery) {
        this.operator = operator;
        this.discovery = discovery;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns/traffic", Access.operate(Subject.SERVICE))
                .put("", putOperation())
                .delete("", removeOperation())
                .with(Access.inspect(Subject.SERVICE))
                .get("", readOperation().costing(Cost.SMALL), Watch.LOCAL)
                .with(Access.inspect(Subject.NAMESPACE))
                .get("/list", listOperation(), Watch.LOCAL);
    }

    private Operation putOperation() {
        return Operation.of(
                        "Replaces the traffic rule of a service, or without one the default of a namespace.", this::put)
                .params(SCOPE, NEARBY, MIN_INSTANCES, MIN_PERCENT, WARM_UP)
                .returns(RuleRow.class);
    }

    private Response put(HttpCall call) {
        Params params = call.params();
        ServiceKey scope = params.get(SCOPE);
        TrafficRule rule = new TrafficRule(
                params.get(NEARBY), params.get(MIN_INSTANCES), params.get(MIN_PERCENT), params.get(WARM_UP));
        call.await(operator.putRule(scope, rule));
        return RecordJson.success(RuleRow.of(scope, rule));
    }

    private Operation removeOperation() {
        return Operation.of("Removes a traffic rule, and returns whether there was one.", this::remove)
                .params(SCOPE)
                .returns(Boolean.class);
    }

    private Response remove(HttpCall call) {
        call.params().refuse("none, because the whole rule is removed", NEARBY, MIN_INSTANCES, MIN_PERCENT, WARM_UP);
        return RecordJson.success(call.await(operator.removeRule(call.params().get(SCOPE))));
    }

    private Operation readOperation() {
        return Operation.of(
                        "Returns the traffic rule in force: the service's own, or else its namespace's default.",
                        this::read)
                .params(SCOPE)
                .returns(InForce.class);
    }

    /** {@code rule} is absent if there is none. */
    record InForce(@Nullable RuleRow rule) {}

    private Response read(HttpCall call) {
        return RecordJson.success(
                new InForce(RuleRow.inForce(discovery.traffic(), call.params().get(SCOPE))));
    }

    private Operation listOperation() {
        return Operation.of("Lists the traffic rules of a namespace, its default first.", this::list)
                .params(ServiceNames.NAMESPACE, PAGING)
                .returns(Page.class, RuleRow.class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        params.refuse("none, because the list covers the namespace", ServiceNames.NAME, ServiceNames.GROUP);
        var rules = List.copyOf(
                discovery.traffic().rulesOf(params.get(ServiceNames.NAMESPACE)).entrySet());
        return RecordJson.success(
                PageBody.rows(params.get(PAGING).of(rules), each -> RuleRow.of(each.getKey(), each.getValue())));
    }
}
