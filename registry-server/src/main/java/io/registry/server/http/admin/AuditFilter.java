package io.registry.server.http.admin;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.Rule;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.http.Access;
import io.registry.server.http.Answer;
import io.registry.server.http.Audit;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.CallListener;
import io.registry.server.http.HttpCall;
import io.registry.server.http.HttpParams;
import io.registry.server.http.ServiceNames;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends operator changes, backup downloads and denied calls to the audit log. Changes by clients are audited where they
 * are applied. Only listed parameters are recorded, because others, such as health-check headers, may hold secrets.
 */
public final class AuditFilter implements CallListener {

    private static final Set<String> CHANGES = Set.of("POST", "PUT", "PATCH", "DELETE");

    /** After these errors the change may have been applied, or may still be. */
    private static final Set<ErrorCode> UNKNOWN = EnumSet.of(
            ErrorCode.NO_LEADER, ErrorCode.OVERLOADED, ErrorCode.STORAGE, ErrorCode.UNREACHABLE, ErrorCode.INTERNAL);

    /** The recorded parameters, in order. */
    private static final List<String> RECORDED = List.of(
            "namespaceId",
            "groupName",
            "serviceName",
            "clusterName",
            "ip",
            "port",
            "scope",
            "ephemeral",
            "weight",
            "enabled",
            "healthy",
            "metadata",
            "instances",
            "expiresAfterSeconds",
            "expiresAtMillis",
            "protectThreshold",
            "selector",
            "checkPort",
            "useInstancePort4Check",
            "entry",
            "value",
            "debug",
            "customNamespaceId",
            "namespace",
            "namespaceName",
            "namespaceShowName",
            "namespaceDesc",
            "logName",
            "logLevel",
            "id",
            "address",
            "count",
            "connectionId",
            "clientId",
            "redirectAddress",
            "loaderFactor",
            "username",
            "role",
            "resource",
            "action");

    private static final int VALUE_MAX = 200;

    private final Consumer<? super RegistryEvent> record;

    /**
     * Creates the filter.
     *
     * @param record receives the events; must be thread-safe and must not block
     */
    public AuditFilter(Consumer<? super RegistryEvent> record) {
        this.record = record;
    }

    @Override
    public void answered(Access access, HttpCall call, Answer answer) {
        if (answer.status() == 403 && access.audit() == Audit.LOGIN) {
            refusedLogin(call, "login failed");
        }
        if (answer.status() < 400 && isOperatorAction(access, call) && access.audit() != Audit.BY_HANDLER) {
            record.accept(operated(access, call, detail(call.params())));
        }
    }

    @Override
    public void failed(Access access, HttpCall call, ErrorCode code) {
        String undecided = access.audit() == Audit.LOGIN ? AuthFilter.undecided(code) : null;
        if (undecided != null) {
            refusedLogin(call, undecided);
        }
        if (UNKNOWN.contains(code) && isOperatorAction(access, call)) {
            record.accept(operated(access, call, "outcome unknown: " + code + " " + detail(call.params())));
        }
    }

    private void refusedLogin(HttpCall call, String why) {
        record.accept(refusal(call.origin().as(call.params().raw("username")), call, why));
    }

    private static boolean isOperatorAction(Access access, HttpCall call) {
        Rule.Need need = access.rule().need();
        boolean counts = CHANGES.contains(call.method()) || access.audit() == Audit.ALWAYS;
        return counts && need != Rule.Need.NOTHING && need != Rule.Need.CLIENT && need != Rule.Need.METRICS;
    }

    private static RegistryEvent.Operated operated(Access access, HttpCall call, String detail) {
        HttpParams params = call.params();
        return new RegistryEvent.Operated(
                call.origin(),
                call.method() + " " + call.path(),
                service(params),
                params.text("ip", ""),
                port(params),
                detail,
                access.audit() == Audit.DEREGISTRATION);
    }

    @Override
    public void refused(HttpCall call, @Nullable String name, String why) {
        Origin origin = call.origin();
        record.accept(refusal(origin.user() == null ? origin.as(name) : origin, call, why));
    }

    private static RegistryEvent.Refused refusal(Origin origin, HttpCall call, String why) {
        return new RegistryEvent.Refused(origin, call.method() + " " + call.path(), service(call.params()), why);
    }

    private static @Nullable ServiceKey service(HttpParams params) {
        String name = params.text("serviceName");
        try {
            return name == null ? null : ServiceNames.key(params, name);
        } catch (RegistryException e) {
            // The name is malformed, so the entry has no service.
            return null;
        }
    }

    private static int port(HttpParams params) {
        try {
            return Integer.parseInt(params.text("port", "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static String detail(HttpParams params) {
        List<String> parts = new ArrayList<>();
        for (String name : RECORDED) {
            String value = params.text(name);
            if (value != null) {
                parts.add(name + "=" + (value.length() <= VALUE_MAX ? value : value.substring(0, VALUE_MAX) + "..."));
            }
        }
        return String.join(" ", parts);
    }
}
