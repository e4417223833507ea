package io.registry.server.health;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.CheckOperator;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.CheckRules;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.Traffic;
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
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/check}: the check of a service's ephemeral instances, or the default of a namespace. Not in Nacos. */
final class CheckRuleRoutes {

    private static final ParamGroup<ServiceKey> SCOPE = ServiceNames.SERVICE_OR_DEFAULT;
    private static final Param.Given<HealthCheck.Type> TYPE = Param.choice(
                    "type",
                    "NONE exempts a service from the default.",
                    List.of(HealthCheck.Type.HTTP, HealthCheck.Type.TCP, HealthCheck.Type.NONE),
                    HealthCheck.Type::name)
            .required();
    private static final Param<String> PATH = Param.text(
                    "path", "What an HTTP check requests, such as /actuator/health.")
            .where(path -> path.startsWith("/"), "a path that begins with /");
    private static final Param<Integer> PORT = Param.integer(
                    "port", "By default each instance's own port, or for HTTP its metadata management.port.")
            .where(port -> port >= 1 && port <= 65_535, "1..65535");
    private static final ParamGroup<CheckRule> RULE = ParamGroup.of(CheckRuleRoutes::rule, TYPE, PATH, PORT);
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    /** The default of a namespace has no group and no service. */
    record CheckRuleRow(
            String namespaceId,
            @Nullable String groupName,
            @Nullable String serviceName,
            String type,
            @Nullable String path,
            @Nullable Integer port) {

        static CheckRuleRow of(ServiceKey scope, CheckRule rule) {
            boolean isDefault = Traffic.isDefault(scope);
            return new CheckRuleRow(
                    scope.namespace(),
                    isDefault ? null : scope.group(),
                    isDefault ? null : scope.name(),
                    rule.check().type().name(),
                    rule.check().type() == HealthCheck.Type.HTTP ? rule.check().path() : null,
                    rule.port() == CheckRule.REGISTERED_PORT ? null : rule.port());
        }
    }

    /** {@code check} is absent if there is none. */
    record CheckInForce(@Nullable CheckRuleRow check) {}

    private final CheckOperator operator;
    private final PersistentStore store;
    private final CheckTrial trial;

    CheckRuleRoutes(CheckOperator operator, PersistentStore store, CheckTrial trial) {
        this.operator = operator;
        this.store = store;
        this.trial = trial;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns/check", Access.check(Subject.SERVICE))
                .put("", putOperation())
                // Removing an exemption makes the server connect too.
                .delete("", removeOperation())
                .post("/trial", trialOperation().costing(Cost.SCAN_ACROSS_MEMBERS))
                .with(Access.inspect(Subject.SERVICE))
                .get("", readOperation().costing(Cost.SMALL), Watch.LOCAL)
                .with(Access.inspect(Subject.NAMESPACE))
                .get("/list", listOperation(), Watch.LOCAL);
    }

    private Operation putOperation() {
        return Operation.of(
                        "Replaces the check of a service's ephemeral instances, or without a service the default of a namespace.",
                        this::put)
                .params(SCOPE, RULE)
                .returns(CheckRuleRow.class);
    }

    private Response put(HttpCall call) {
        ServiceKey scope = call.params().get(SCOPE);
        CheckRule rule = call.params().get(RULE);
        call.await(operator.put(scope, rule));
        return RecordJson.success(CheckRuleRow.of(scope, rule));
    }

    private Operation removeOperation() {
        return Operation.of("Removes a check of ephemeral instances, and returns whether there was one.", this::remove)
                .params(SCOPE)
                .returns(Boolean.class);
    }

    private Response remove(HttpCall call) {
        call.params().refuse("none, because the whole check is removed", TYPE, PATH, PORT);
        return RecordJson.success(call.await(operator.remove(call.params().get(SCOPE))));
    }

    private Operation trialOperation() {
        return Operation.of(
                        "Shows what a check would find, without setting it. Each member probes at most "
                                + CheckTrial.PROBES_MAX + " of its instances.",
                        this::trial)
                .params(SCOPE, RULE)
                .returns(CheckTrial.Sample.class);
    }

    private Response trial(HttpCall call) {
        ServiceKey scope = call.params().get(SCOPE);
        CheckRule rule = call.params().get(RULE);
        CheckOperator.validate(scope, rule);
        CheckTrial.Result result = call.await(trial.run(scope, rule));
        return RecordJson.success(result.sample(), result.unreachable());
    }

    private Operation readOperation() {
        return Operation.of(
                        "Returns the check in force for ephemeral instances: the service's own, or else its namespace's default.",
                        this::read)
                .params(SCOPE)
                .returns(CheckInForce.class);
    }

    private Response read(HttpCall call) {
        CheckRules rules = store.state().checks();
        ServiceKey scope = rules.scopeInForce(call.params().get(SCOPE));
        return RecordJson.success(
                new CheckInForce(scope == null ? null : CheckRuleRow.of(scope, rules.inForce(scope))));
    }

    private Operation listOperation() {
        return Operation.of("Lists the checks of ephemeral instances in a namespace, its default first.", this::list)
                .params(ServiceNames.NAMESPACE, PAGING)
                .returns(Page.class, CheckRuleRow.class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        params.refuse("none, because the list covers the namespace", ServiceNames.NAME, ServiceNames.GROUP);
        var rules = List.copyOf(
                store.state().checks().of(params.get(ServiceNames.NAMESPACE)).entrySet());
        return RecordJson.success(
                PageBody.rows(params.get(PAGING).of(rules), each -> CheckRuleRow.of(each.getKey(), each.getValue())));
    }

    private static CheckRule rule(Params params) {
        HealthCheck.Type type = params.get(TYPE);
        int port = Objects.requireNonNullElse(params.get(PORT), CheckRule.REGISTERED_PORT);
        if (type == HealthCheck.Type.HTTP) {
            return CheckRule.http(params.get(PATH.required()), port);
        }
        params.refuse("none, because only the type HTTP has one", PATH);
        if (type == HealthCheck.Type.TCP) {
            return new CheckRule(HealthCheck.TCP, port);
        }
        params.refuse("none, because the type NONE probes nothing", PORT);
        return CheckRule.NONE;
    }
}
