package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.audit.WriteOutcomes;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Attempt;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.RegistryEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends operator changes, backup downloads and failed logins to the audit log. Changes by clients are audited where they
 * are applied. Only listed parameters are recorded, because others, such as health-check headers, may hold secrets.
 */
public final class AuditFilter implements CallListener {

    /** A {@linkplain HttpCall#note note} of what a call does, if its method and path do not tell. It ends the detail. */
    public static final String CHANGE = "change";

    private static final Set<String> CHANGES = Set.of("POST", "PUT", "PATCH", "DELETE");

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
            "enabledExpiresAfterSeconds",
            "enabledExpiresAtMillis",
            "networks",
            "network",
            "zone",
            "nearby",
            "minInstances",
            "minPercent",
            "warmUpSeconds",
            "protectThreshold",
            "selector",
            "checkPort",
            "useInstancePort4Check",
            "type",
            "path",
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
            "name",
            "readOnly",
            "source",
            "role",
            "resource",
            "action");

    private static final int VALUE_MAX = 200;

    /** A value that a reader would take for a quoted one, or for several parameters, is quoted. */
    private static final Pattern AMBIGUOUS = Pattern.compile("^\"| \\w+=");

    private final AccessPolicy policy;
    private final Consumer<? super RegistryEvent> record;

    /**
     * Creates the filter.
     *
     * @param record receives the events; must be thread-safe and must not block
     */
    public AuditFilter(AccessPolicy policy, Consumer<? super RegistryEvent> record) {
        this.policy = policy;
        this.record = record;
    }

    @Override
    public void answered(Access access, HttpCall call, Response response) {
        if (response.status() == 403 && access.audit() == Audit.LOGIN) {
            policy.deny(login(call), Principal.ANONYMOUS, "login failed");
        }
        if (response.status() < 400 && isOperatorAction(access, call) && access.audit() != Audit.BY_HANDLER) {
            record.accept(operated(access, call, detail(call)));
        }
    }

    @Override
    public void failed(Access access, HttpCall call, ErrorCode code) {
        if (access.audit() == Audit.LOGIN) {
            policy.denyIfLimited(login(call), code);
        }
        if (isOperatorAction(access, call)) {
            WriteOutcomes.failed(code, detail(call), detail -> record.accept(operated(access, call, detail)));
        }
    }

    private static Attempt login(HttpCall call) {
        Credentials claimed = new Credentials(
                null, call.params().raw("username"), null, call.address().proven());
        return new Attempt(claimed, call.origin(), call.method() + " " + call.path(), null);
    }

    private static boolean isOperatorAction(Access access, HttpCall call) {
        Rule.Need need = access.rule().need();
        boolean counts = CHANGES.contains(call.method()) || access.audit() == Audit.ALWAYS;
        return counts
                && access.audit() != Audit.NONE
                && need != Rule.Need.NOTHING
                && need != Rule.Need.CLIENT
                && need != Rule.Need.METRICS;
    }

    private static RegistryEvent.Operated operated(Access access, HttpCall call, String detail) {
        Params params = call.params();
        return new RegistryEvent.Operated(
                call.origin(),
                call.method() + " " + call.path(),
                AccessGuard.service(call),
                params.text("ip", ""),
                port(params),
                detail,
                access.audit() == Audit.DEREGISTRATION);
    }

    private static int port(Params params) {
        try {
            return Integer.parseInt(params.text("port", "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static String detail(HttpCall call) {
        List<String> parts = new ArrayList<>();
        for (String name : RECORDED) {
            add(
                    parts,
                    name,
                    call.notes().containsKey(name)
                            ? call.notes().get(name)
                            : call.params().text(name));
        }
        String checker = call.params().text("healthChecker");
        try {
            Map<String, @Nullable Object> check = checker == null ? null : JsonText.object("healthChecker", checker);
            if (check != null) {
                add(parts, "checkType", JsonText.scalar(check, "type"));
                String path = JsonText.scalar(check, "path");
                // A query may hold a secret.
                add(parts, "checkPath", path == null ? null : path.split("\\?", 2)[0]);
            }
        } catch (RegistryException malformed) {
            add(parts, "checkType", "malformed");
        }
        // The history shows this to users who may not see the parameters, so no caller may supply it.
        add(parts, CHANGE, call.notes().get(CHANGE));
        return String.join(" ", parts);
    }

    private static void add(List<String> parts, String name, @Nullable String value) {
        if (value != null) {
            String text = UntrustedText.truncate(value, VALUE_MAX);
            boolean quoted = AMBIGUOUS.matcher(text).find();
            parts.add(name + "=" + (quoted ? '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"' : text));
        }
    }
}
