package io.registry.server.eureka;

import static io.registry.server.eureka.EurekaPaths.APP;
import static io.registry.server.eureka.EurekaPaths.ID;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.server.auth.Rule;
import io.registry.server.core.command.HeartbeatResult;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import io.registry.server.http.RouteGroup;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The calls that write. They reach only Eureka's own registrations, and only by id: a late cancellation must not remove
 * the successor at the same address.
 */
final class RegistrationRoutes {

    private static final Response OK = Response.bare(200, "");
    private static final Response REGISTERED = Response.bare(204, "");

    private static final Param<Long> DIRTY = Param.longInteger(
            "lastDirtyTimestamp", "When the client last changed its data. If that is after its registration: 404.");
    private static final Param<String> IGNORED_STATUS =
            Param.text("status", "Has no effect, as with Eureka. A client changes its status by registering.");
    private static final Param<String> IGNORED_DIRTY = Param.text("lastDirtyTimestamp", "Has no effect.");
    private static final Param<Status> VALUE = Param.text(
                    "value", "`UP`, `DOWN`, `STARTING`, `OUT_OF_SERVICE` or `UNKNOWN`.")
            .map(text -> Status.parse("value", text));
    private static final Param<String> ANY_KEY =
            Param.text("key", "Stands for any number of keys, each with its value.");
    private static final Param.Given<Status> REQUIRED_VALUE = VALUE.required();

    private final Registrations registrations;
    private final InstanceOperator instances;
    private final Permissions permissions;
    private final Counters counters;

    RegistrationRoutes(
            Registrations registrations, InstanceOperator instances, Permissions permissions, Counters counters) {
        this.registrations = registrations;
        this.instances = instances;
        this.permissions = permissions;
        this.counters = counters;
    }

    void addTo(RouteGroup routes, Input[] scope) {
        routes.speaking(EurekaDialect.REGISTRATION)
                .post(
                        "/apps/{app}",
                        Operation.of("Registers an instance.", counters.counting("register", this::register))
                                .params(scope)
                                .params(APP)
                                .body(EurekaBodies.InstanceBody.class)
                                .returnsNothing(204));
        routes.put(
                        "/apps/{app}/{id}",
                        onInstance("Renews an instance's lease.", "heartbeat", this::renew, scope)
                                .params(DIRTY, IGNORED_STATUS))
                .delete("/apps/{app}/{id}", onInstance("Deregisters an instance.", "cancel", this::cancel, scope))
                .put(
                        "/apps/{app}/{id}/status",
                        onInstance("Overrides an instance's status.", "status", this::putOverride, scope)
                                .params(REQUIRED_VALUE, IGNORED_DIRTY))
                .delete(
                        "/apps/{app}/{id}/status",
                        onInstance("Ends a status override.", "status", this::removeOverride, scope)
                                .params(VALUE, IGNORED_DIRTY))
                .put(
                        "/apps/{app}/{id}/metadata",
                        onInstance(
                                        "Changes metadata until the next registration.",
                                        "metadata",
                                        this::putMetadata,
                                        scope)
                                .params(ANY_KEY));
    }

    private Operation onInstance(String summary, String call, Handler handler, Input[] scope) {
        return Operation.of(summary, counters.counting(call, handler))
                .params(scope)
                .params(APP, ID)
                .returnsNothing(200);
    }

    private Response register(HttpCall call) {
        try {
            Scope scope = EurekaPaths.scope(call);
            String application = EurekaPaths.application(call);
            InstanceInfo info =
                    call.lenientJson(EurekaBodies.InstanceBody.class).instance();
            Registration sent = Registration.of(scope, application, info);
            replace(call, registrations.all(scope, application, sent.instance().id()), sent);
            return REGISTERED;
        } catch (RegistryException e) {
            if (EurekaDialect.REGISTRATION.error(e.code(), "").status() == 400) {
                counters.invalid.increment();
            }
            throw e;
        }
    }

    /** An override outlasts the registrations of its id. */
    private void replace(HttpCall call, List<Registration> earlier, Registration sent) {
        permissions.require(call, Rule.REGISTER, sent.service());
        List<Registration> elsewhere =
                earlier.stream().filter(each -> !sent.replaces(each)).toList();
        elsewhere.forEach(each -> permissions.require(call, Rule.REGISTER, each.service()));
        store(
                call,
                earlier.isEmpty()
                        ? sent
                        : sent.withStatus(sent.ownStatus(), earlier.get(0).override()));
        elsewhere.forEach(each -> remove(call, each));
    }

    private Response renew(HttpCall call) {
        Long dirty = call.params().get(DIRTY);
        Registration known = find(call);
        if (known == null || isOutdated(known, dirty) || !beat(call, known)) {
            counters.unknown.increment();
            throw new RegistryException(ErrorCode.INSTANCE_NOT_FOUND, "unknown or outdated; register again");
        }
        return OK;
    }

    /** A client that registers without a timestamp would never catch up with that of its heartbeats. */
    private static boolean isOutdated(Registration known, @Nullable Long dirty) {
        long stored = known.dirty();
        return dirty != null && stored >= 0 && dirty > stored;
    }

    private boolean beat(HttpCall call, Registration known) {
        Instance instance = known.instance();
        HeartbeatResult result =
                call.await(instances.beat(call.origin(), known.service(), instance.ip(), instance.port(), null));
        return result.code() == HeartbeatResult.OK;
    }

    private Response cancel(HttpCall call) {
        List<Registration> known =
                registrations.all(EurekaPaths.scope(call), EurekaPaths.application(call), call.variable(ID));
        if (known.isEmpty()) {
            throw EurekaPaths.unknownInstance(call);
        }
        known.forEach(each -> permissions.require(call, Rule.REGISTER, each.service()));
        known.forEach(each -> remove(call, each));
        return OK;
    }

    private Response putOverride(HttpCall call) {
        Status value = call.params().get(REQUIRED_VALUE);
        return rewrite(
                call,
                known -> value == Status.UP
                        ? known.withStatus(value, null)
                        : known.withStatus(known.ownStatus(), value));
    }

    private Response removeOverride(HttpCall call) {
        Status value = call.params().get(VALUE);
        return rewrite(call, known -> known.withStatus(value == null ? known.ownStatus() : value, null));
    }

    private Response putMetadata(HttpCall call) {
        Map<String, String> changes = call.params().asMap();
        changes.keySet().removeAll(AccessGuard.credentialParameters(call));
        if (changes.isEmpty()) {
            throw new RegistryException(ErrorCode.MISSING_PARAMETER, "query: absent (expected: key=value)");
        }
        return rewrite(call, known -> known.withMetadata(changes));
    }

    private Response rewrite(HttpCall call, UnaryOperator<Registration> change) {
        Registration known = find(call);
        if (known == null) {
            throw EurekaPaths.unknownInstance(call);
        }
        store(call, change.apply(known));
        return OK;
    }

    /** Returns the registration that the path names, or null. Rejects a caller that may not change it. */
    private @Nullable Registration find(HttpCall call) {
        Registration known =
                registrations.find(EurekaPaths.scope(call), EurekaPaths.application(call), call.variable(ID));
        if (known != null) {
            permissions.require(call, Rule.REGISTER, known.service());
        }
        return known;
    }

    private void store(HttpCall call, Registration registration) {
        call.await(instances.register(call.origin(), registration.service(), registration.instance()));
    }

    private void remove(HttpCall call, Registration registration) {
        Instance instance = registration.instance();
        InstanceRef address = new InstanceRef(instance.ip(), instance.port(), null, true);
        call.await(instances.deregister(call.origin(), registration.service(), address));
    }
}
