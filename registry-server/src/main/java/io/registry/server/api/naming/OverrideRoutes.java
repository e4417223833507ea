package io.registry.server.api.naming;

import io.registry.api.check.Names;
import io.registry.api.model.InstanceKey;
import io.registry.server.core.command.OverrideOperator;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.AuditFilter;
import io.registry.server.http.Expiry;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.SearchTerms;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.SortOrder;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import io.registry.server.net.ip.Spellings;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/override}: operator settings for instances, with a scope and an expiry. Not in Nacos. */
final class OverrideRoutes {

    private static final Map<String, Comparator<OverrideOperator.Entry>> COLUMNS = Map.of(
            "scope",
            Comparator.comparing(OverrideOperator.Entry::target),
            "address",
            Comparator.comparing(each -> each.target().toString()));

    private static final Param.Given<String> SCOPE = Param.text(
                    "scope",
                    "What it applies to: incarnation is the instance that is now at ip, port and clusterName;"
                            + " address is any instance at ip and port; service is all instances.")
            .required();
    private static final ParamGroup<OverrideTarget> TARGET = ParamGroup.of(
            OverrideRoutes::target,
            SCOPE,
            InstanceParams.OPTIONAL_IP,
            InstanceParams.OPTIONAL_PORT,
            InstanceParams.OPTIONAL_CLUSTER);
    private static final Param<Long> ENABLED_AT =
            Param.longInteger("enabledExpiresAtMillis", "When enabled ends, if not with the rest; 0 for never.");
    private static final Param<Long> ENABLED_AFTER =
            Param.longInteger("enabledExpiresAfterSeconds", "The same, instead of enabledExpiresAtMillis.");
    private static final Param<String> LISTED_IP = Param.text("ip", "Only overrides of this address.");
    private static final Param.Given<String> SORT = SortOrder.param(COLUMNS);
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    /** It has the parts of the address that its scope uses, and the fields that it sets. {@code enabledExpiresAtMillis} is absent unless it differs; 0 is never. */
    record OverrideRow(
            String namespaceId,
            String groupName,
            String serviceName,
            String scope,
            @Nullable String ip,
            @Nullable Integer port,
            @Nullable String clusterName,
            @Nullable Double weight,
            @Nullable Boolean enabled,
            Map<String, String> metadata,
            long setAtMillis,
            @Nullable Long expiresAtMillis,
            @Nullable Long enabledExpiresAtMillis) {}

    private final OverrideOperator overrides;

    OverrideRoutes(OverrideOperator overrides) {
        this.overrides = overrides;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns/override", Access.operate(Subject.SERVICE))
                .put("", setOperation())
                .delete("", removeOperation())
                .with(Access.inspect(Subject.SERVICE))
                .get("/list", listOperation(), Watch.LOCAL);
    }

    private Operation setOperation() {
        return Operation.of("Sets weight, enabled or metadata on top of the registered values.", this::set)
                .params(ServiceNames.SERVICE, TARGET, InstanceParams.PATCH, Expiry.AT, Expiry.AFTER)
                .params(ENABLED_AT, ENABLED_AFTER)
                .returns(String.class);
    }

    private Response set(HttpCall call) {
        Params params = call.params();
        long now = overrides.nowMillis();
        long expiry = Expiry.read(params, now);
        Boolean before = present(params).map(InstanceOverride::enabled).orElse(null);
        Boolean enabled = params.get(InstanceParams.PATCH).enabled();
        if (!Objects.equals(enabled, before) && (enabled != null || Boolean.FALSE.equals(before))) {
            call.note(AuditFilter.CHANGE, Boolean.FALSE.equals(enabled) ? "disable" : "enable");
        }
        call.await(overrides.set(
                params.get(ServiceNames.SERVICE),
                params.get(TARGET),
                params.get(InstanceParams.PATCH),
                expiry,
                enabledExpiry(params, now, expiry)));
        return ResultBody.OK;
    }

    /** A call replaces the whole override, so only the one before tells whether it disables or enables. */
    private Optional<InstanceOverride> present(Params params) {
        return overrides.of(params.get(ServiceNames.SERVICE), params.get(TARGET));
    }

    private static long enabledExpiry(Params params, long now, long ofRest) {
        if (params.get(InstanceParams.PATCH).enabled() == null) {
            params.refuse("none without enabled", ENABLED_AT, ENABLED_AFTER);
        }
        String at = params.sent(ENABLED_AT);
        if (params.sent(ENABLED_AFTER) == null && (at == null || at.equals("0"))) {
            return at == null ? ofRest : InstanceOverride.NEVER;
        }
        return Expiry.read(params, now, ENABLED_AT, ENABLED_AFTER);
    }

    private Operation removeOperation() {
        return Operation.of("Removes an override, and returns whether there was one.", this::remove)
                .params(ServiceNames.SERVICE, TARGET)
                .returns(Boolean.class);
    }

    private Response remove(HttpCall call) {
        Params params = call.params();
        present(params)
                .filter(set -> Boolean.FALSE.equals(set.enabled())
                        && set.weight() == null
                        && set.metadata().isEmpty())
                .ifPresent(disabling -> call.note(AuditFilter.CHANGE, "enable"));
        return RecordJson.success(call.await(overrides.remove(params.get(ServiceNames.SERVICE), params.get(TARGET))));
    }

    private Operation listOperation() {
        return Operation.of("Lists the overrides of a service, or else of the namespace.", this::list)
                .params(ServiceNames.NAME, ServiceNames.SERVICE, LISTED_IP, SearchTerms.PARAM, SORT, PAGING)
                .returns(Page.class, OverrideRow.class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        Paging paging = params.get(PAGING);
        List<OverrideOperator.Entry> all = params.get(ServiceNames.NAME) == null
                ? overrides.of(params.get(ServiceNames.NAMESPACE))
                : overrides.of(params.get(ServiceNames.SERVICE));
        AddressSearch search = new AddressSearch(params.get(SearchTerms.PARAM));
        String ip = params.get(LISTED_IP);
        Predicate<String> named = ip == null ? any -> true : Spellings.of(ip);
        List<OverrideOperator.Entry> found = all.stream()
                .filter(each -> named.test(each.target().ip()))
                .filter(each -> search.match(
                        each.target().ip(),
                        each.target().port(),
                        each.service().name(),
                        each.target().toString()))
                .toList();
        return RecordJson.success(
                PageBody.rows(paging.of(SortOrder.apply(params.get(SORT), found, COLUMNS)), OverrideRoutes::row));
    }

    private static OverrideRow row(OverrideOperator.Entry entry) {
        OverrideTarget target = entry.target();
        InstanceOverride override = entry.override();
        boolean hasAddress = target.scope() != OverrideTarget.Scope.SERVICE;
        return new OverrideRow(
                entry.service().namespace(),
                entry.service().group(),
                entry.service().name(),
                target.scope().name().toLowerCase(Locale.ROOT),
                hasAddress ? target.ip() : null,
                hasAddress ? target.port() : null,
                target.scope() == OverrideTarget.Scope.INCARNATION ? target.cluster() : null,
                override.weight(),
                override.enabled(),
                override.metadata(),
                override.setAtMillis(),
                Expiry.orNull(override.expiresAtMillis()),
                override.hasTwoExpiries() ? override.enabledExpiresAtMillis() : null);
    }

    private static OverrideTarget target(Params params) {
        String scope = params.get(SCOPE);
        return switch (scope) {
            case "incarnation" -> {
                String cluster = params.get(InstanceParams.CLUSTER);
                Names.checkInstanceCluster(cluster);
                yield OverrideTarget.incarnation(
                        new InstanceKey(params.get(InstanceParams.IP), params.get(InstanceParams.PORT), cluster));
            }
            case "address" -> {
                params.refuse("none with scope=address", InstanceParams.CLUSTER);
                yield OverrideTarget.address(params.get(InstanceParams.IP), params.get(InstanceParams.PORT));
            }
            case "service" -> {
                params.refuse(
                        "none with scope=service", InstanceParams.IP, InstanceParams.PORT, InstanceParams.CLUSTER);
                yield OverrideTarget.WHOLE_SERVICE;
            }
            default -> throw SCOPE.refusal(scope, "incarnation, address or service");
        };
    }
}
