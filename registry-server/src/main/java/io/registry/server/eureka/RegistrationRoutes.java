package io.registry.server.eureka;

import static io.registry.server.eureka.EurekaPaths.APP;
import static io.registry.server.eureka.EurekaPaths.ID;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.Rule;
import io.registry.server.core.command.HeartbeatResult;
import io.registry.server.core.command.InstanceOperator;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import io.registry.server.http.RouteGroup;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The calls that write. They reach only Eureka's own registrations, and only by id: a late cancellation must not remove
 * another instance at the same address.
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
    private final RefusalLog refusals;

    RegistrationRoutes(
            Registrations registrations,
            InstanceOperator instances,
            Permissions permissions,
            Counters counters,
            RefusalLog refusals) {
        this.registrations = registrations;
        this.instances = instances;
        this.permissions = permissions;
        this.counters = counters;
        this.refusals = refusals;
    }

    void addTo(RouteGroup routes, Input[] scope) {
        routes.speaking(EurekaDialect.REGISTRATION).post("/apps/{app}", registerOperation(scope));
        routes.put("/apps/{app}/{id}", renewOperation(scope))
                .delete("/apps/{app}/{id}", cancelOperation(scope))
                .put("/apps/{app}/{id}/status", putOverrideOperation(scope))
                .delete("/apps/{app}/{id}/status", removeOverrideOperation(scope))
                .put("/apps/{app}/{id}/metadata", putMetadataOperation(scope));
    }

    private Operation onInstance(String summary, String call, Handler handler, Input[] scope) {
        return Operation.of(summary, counters.counting(call, handler))
                .params(scope)
                .params(APP, ID)
                .returnsNothing(200);
    }

    private Operation registerOperation(Input[] scope) {
        return Operation.of("Registers an instance, from JSON or XML.", counters.counting("register", this::register))
                .params(scope)
                .params(APP)
                .body(EurekaBodies.InstanceBody.class)
                .returnsNothing(204);
    }

    private Response register(HttpCall call) {
        try {
            Scope scope = EurekaPaths.scope(call);
            String application = EurekaPaths.application(call);
            Registration sent = Registration.of(scope, application, body(call));
            permissions.require(call, Rule.REGISTER, sent.service());
            permissions.requireVips(call, scope, sent);
            replace(call, registrations.all(scope, application, sent.instance().id()), sent);
            return REGISTERED;
        } catch (RegistryException e) {
            if (EurekaDialect.REGISTRATION.error(e.code(), "").status() == 400) {
                counters.invalid.increment();
            }
            refusals.refused(EurekaPaths.application(call), call.address().proven(), String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private static InstanceInfo body(HttpCall call) {
        String type = call.header("Content-Type").split(";", 2)[0].strip();
        boolean isXml = type.toLowerCase(Locale.ROOT).endsWith("/xml");
        return (isXml ? call.with(XmlReader.toJson(call.body())) : call)
                .lenientJson(EurekaBodies.InstanceBody.class)
                .instance();
    }

    /** An override outlasts the registrations of its id. */
    private void replace(HttpCall call, List<Registration> earlier, Registration sent) {
        List<Registration> elsewhere =
                earlier.stream().filter(each -> !sent.replaces(each)).toList();
        elsewhere.forEach(each -> permissions.require(call, Rule.REGISTER, each.service()));
        Status override = earlier.isEmpty() ? null : earlier.get(0).override();
        store(call, override == null ? sent : sent.withStatus(sent.ownStatus(), override));
        elsewhere.forEach(each -> remove(call, each));
    }

    private Operation renewOperation(Input[] scope) {
        return onInstance("Renews an instance's lease.", "heartbeat", this::renew, scope)
                .params(DIRTY, IGNORED_STATUS);
    }

    private Response renew(HttpCall call) {
        Long dirty = call.params().get(DIRTY);
        Supplier<RegistryException> unknown = () -> {
            counters.unknown.increment();
            return new RegistryException(ErrorCode.INSTANCE_NOT_FOUND, "unknown or outdated; register again");
        };
        Registration known = find(call, unknown);
        if (isOutdated(known, dirty) || !beat(call, known)) {
            throw unknown.get();
        }
        return OK;
    }

    /** A client that registers without a timestamp would never catch up with that of its heartbeats. */
    private static boolean isOutdated(Registration known, @Nullable Long dirty) {
        long stored = known.dirty();
        return dirty != null && stored >= 0 && dirty > stored;
    }

    private boolean beat(HttpCall call, Registration known) {
        HeartbeatResult result = call.await(instances.renew(call.origin(), known.service(), known.instance()));
        return result.code() == HeartbeatResult.OK;
    }

    private Operation cancelOperation(Input[] scope) {
        return onInstance("Deregisters an instance.", "cancel", this::cancel, scope);
    }

    private Response cancel(HttpCall call) {
        List<Registration> known =
                registrations.all(EurekaPaths.scope(call), EurekaPaths.application(call), call.variable(ID));
        if (known.isEmpty()) {
            throw EurekaPaths.unknownInstance(call);
        }
        known.forEach(each ->
                permissions.require(call, Rule.REGISTER, each.service(), () -> EurekaPaths.unknownInstance(call)));
        known.forEach(each -> remove(call, each));
        return OK;
    }

    private Operation putOverrideOperation(Input[] scope) {
        return onInstance("Overrides an instance's status.", "status", this::putOverride, scope)
                .params(REQUIRED_VALUE, IGNORED_DIRTY);
    }

    private Response putOverride(HttpCall call) {
        Status value = call.params().get(REQUIRED_VALUE);
        return rewrite(
                call,
                known -> value == Status.UP
                        ? known.withStatus(value, null)
                        : known.withStatus(known.ownStatus(), value));
    }

    private Operation removeOverrideOperation(Input[] scope) {
        return onInstance("Ends a status override.", "status", this::removeOverride, scope)
                .params(VALUE, IGNORED_DIRTY);
    }

    private Response removeOverride(HttpCall call) {
        Status value = call.params().get(VALUE);
        return rewrite(call, known -> known.withStatus(value == null ? known.ownStatus() : value, null));
    }

    private Operation putMetadataOperation(Input[] scope) {
        return onInstance("Changes metadata until the next registration.", "metadata", this::putMetadata, scope)
                .params(ANY_KEY);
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
        store(call, change.apply(find(call, () -> EurekaPaths.unknownInstance(call))));
        return OK;
    }

    /** Returns the registration that the path names. Rejects a caller that may not change it. */
    private Registration find(HttpCall call, Supplier<RegistryException> absent) {
        Registration known =
                registrations.find(EurekaPaths.scope(call), EurekaPaths.application(call), call.variable(ID));
        if (known == null) {
            throw absent.get();
        }
        permissions.require(call, Rule.REGISTER, known.service(), absent);
        return known;
    }

    private void store(HttpCall call, Registration registration) {
        call.await(instances.register(call.origin(), registration.service(), registration.instance()));
    }

    private void remove(HttpCall call, Registration registration) {
        call.await(instances.cancel(call.origin(), registration.service(), registration.instance()));
    }
}
