package io.registry.server.console;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.text.Hosts;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Principal;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.query.Paging;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServicePayload;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Subset;
import io.registry.server.core.service.Viewer;
import io.registry.server.core.service.ZoneFilter;
import io.registry.server.diagnostics.SickInstance.Diagnosis;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.SearchTerms;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import io.registry.server.net.ip.Spellings;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/explain}: why a consumer is or is not shown an instance, or any of a service. */
final class ExplainRoutes {
    private enum Reason {
        NO_PERMISSION(false, "%s is not shown, because the user lacks the permission to discover this service."),
        NOT_SUBSCRIBED(
                false,
                "%s is not pushed to this consumer, because it has no subscription to this service; it may still query it."),
        STALE(
                true,
                "%s is out of the list, but this consumer still has it, because it has not acknowledged the latest push."),
        OUTDATED(
                true,
                "%s is shown, but perhaps with an old health or weight, because this consumer has not acknowledged the latest push."),
        UNKNOWN(false, "%s may or may not be shown, because the members did not all answer or do not agree."),
        NOT_REGISTERED(false, "%s is not shown, because it is not registered in this service, group and namespace."),
        GONE(false, "%s is not shown, because it was removed in the last minutes."),
        HIDDEN(false, "%s is not shown, because it is ephemeral and the service is persistent."),
        DRAINED(false, "%s is not shown, because an operator has drained its address."),
        OVERRIDDEN(false, "%s is not shown, because an operator's override disables it."),
        DISABLED(false, "%s is not shown, because it registered as disabled."),
        OTHER_CLUSTER(false, "%s is not shown, because the consumer asks only for other clusters."),
        OTHER_ZONE(false, "%s is not shown, because the traffic rule keeps this consumer in its own zone."),
        BEHIND(false, "%s is listed, but this consumer may lack it, because it has not acknowledged the latest push."),
        PROTECTED(
                true,
                "%s is unhealthy but shown as healthy, because the service has reached its protection threshold."),
        UNHEALTHY(true, "%s is shown as unhealthy, so clients do not choose it."),
        NO_WEIGHT(true, "%s is shown with weight 0, so clients do not choose it."),
        HELD(true, "%s is lost but still shown, because mass-loss protection retains it."),
        ALL_SICK(true, "%s is sick but shown as healthy, because no other instance serves."),
        AVOIDED(true, "%s is shown, but consumers avoid it, because their calls go wrong."),
        WARMING(true, "%s is shown with a lower weight, because the traffic rule lets it warm up."),
        SERVING(true, "%s is shown, because it is registered, enabled and healthy.");

        private final boolean shown;
        private final String text;

        Reason(boolean shown, String text) {
            this.shown = shown;
            this.text = text;
        }

        boolean takesCalls() {
            return shown && this != STALE && this != UNHEALTHY && this != NO_WEIGHT;
        }
    }

    /**
     * Without an address, {@code shown} says whether the consumer has an instance to call. If it has none, the last two
     * are the services of that name in other namespaces or groups: those with instances, and those that it subscribes to.
     *
     * @param lastServing whether the address serves, and no other does; null without an address
     * @param similarConsumers if the consumer has no subscription, the subscribers whose name contains its name
     */
    private record Explanation(
            boolean shown,
            String reason,
            String text,
            InstanceRows.@Nullable Row instance,
            Consumers.@Nullable Row subscription,
            @Nullable Boolean lastServing,
            @Nullable List<ServiceName> registeredElsewhere,
            @Nullable List<ServiceName> subscribedElsewhere,
            @Nullable List<String> similarConsumers) {}

    private record Finding(
            Reason reason, String text, InstanceRows.@Nullable Row instance, Subscription subscription) {}

    /** {@code row} is null without a consumer, or if that has no subscription. */
    private record Subscription(
            Consumers.@Nullable Row row, Selection selection, List<String> unreachable, List<String> similar) {}

    private static final int ELSEWHERE_MAX = 8;
    private static final int SICK_MAX = 5;

    private static final Param<String> IP =
            Param.text("ip", "The address of the instance. By default, the one that comes closest to serving.");
    private static final Param<Integer> PORT = Param.integer("port", "The port of the instance; required with ip.");
    private static final Param<String> CONSUMER =
            Param.text("consumer", "The consumer's application, IP address or client id.");
    private static final Param.Given<String> CLUSTERS = Param.text(
                    "clusters",
                    "The clusters that the consumer asks for, separated by commas. Those of its subscription take precedence.")
            .orElse("");
    private static final Param<String> ZONE = Param.text(
            "zone", "The consumer's zone, if not that of its address. That of its subscription takes precedence.");
    private static final Param<String> USER =
            Param.text("user", "The user that the consumer logs in as. Only the administrator may ask this.");

    private final ServiceManager services;
    private final InstanceRows instances;
    private final Consumers consumers;
    private final AccessPolicy policy;

    ExplainRoutes(ServiceManager services, InstanceRows instances, Consumers consumers, AccessPolicy policy) {
        this.services = services;
        this.instances = instances;
        this.consumers = consumers;
        this.policy = policy;
    }

    void addTo(Routes routes) {
        // Only the administrator may learn the permissions of others.
        Access access =
                Access.inspect(Subject.SERVICE).except(call -> call.params().get(USER) != null, Rule.ADMINISTER);
        routes.under("/v3/admin/ns", access).get("/explain", explainOperation(), Watch.ACROSS_MEMBERS);
    }

    private Operation explainOperation() {
        return Operation.of(
                        "Explains why a consumer is or is not shown an instance, or any of a service.", this::explain)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(ServiceNames.SERVICE, IP, PORT, CONSUMER, CLUSTERS, ZONE, USER)
                .returns(Explanation.class);
    }

    private Response explain(HttpCall call) {
        Params params = call.params();
        ServiceKey service = params.get(ServiceNames.SERVICE);
        if (params.get(IP) == null && params.text(PORT.name()) == null) {
            return explainService(call, service);
        }
        Consumers.Address address = new Consumers.Address(params.get(IP.required()), params.get(PORT.required()));
        Finding found = find(call, service, address);
        boolean last = services.viewOrAbsent(service).isEmptiedBy(address.matcher());
        return respond(found, found.reason().shown, found.text(), last, null, null);
    }

    private static Response respond(
            Finding found,
            boolean shown,
            String text,
            @Nullable Boolean lastServing,
            @Nullable List<ServiceName> registered,
            @Nullable List<ServiceName> subscribed) {
        String name = found.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        List<String> similar = found.subscription().similar();
        return RecordJson.success(
                new Explanation(
                        shown,
                        name,
                        similar.isEmpty()
                                ? text
                                : text + " Subscribers with a similar name: " + String.join(", ", similar) + ".",
                        found.instance(),
                        found.subscription().row(),
                        lastServing,
                        registered,
                        subscribed,
                        similar.isEmpty() ? null : similar),
                found.subscription().unreachable());
    }

    private Response explainService(HttpCall call, ServiceKey service) {
        Subscription subscription = subscription(call, service, null);
        ServiceView view = services.viewOrAbsent(service);
        Function<InstanceRows.Row, Reason> listed = row -> listed(row, view, subscription.selection());
        List<InstanceRows.Row> rows = instances.of(service);
        long callable = rows.stream().map(listed).filter(Reason::takesCalls).count();
        String name = place(ServiceName.of(service));
        Finding found = rows.stream()
                .max(Comparator.comparing(
                        listed, Comparator.comparing(Reason::takesCalls).thenComparing(each -> each)))
                .map(row -> find(call, service, new Consumers.Address(row.ip(), row.port())))
                .orElseGet(() -> new Finding(Reason.NOT_REGISTERED, "", null, subscription));
        StringBuilder text = new StringBuilder(
                rows.isEmpty()
                        ? name + " has no instance."
                        : name + " has " + callable + " of " + view.size() + " instances to call. " + found.text());
        text.append(sickOthers(rows, found.instance()));
        if (callable > 0 && found.reason().takesCalls()) {
            return respond(found, true, text.toString(), null, null, null);
        }
        Predicate<ServiceKey> readable = policy.readableServices(call.caller());
        Predicate<ServiceKey> other =
                key -> key.name().equals(service.name()) && !key.equals(service) && readable.test(key);
        List<ServiceName> registered = first(services.services().stream()
                .filter(other.and(key -> services.viewOrAbsent(key).size() > 0)));
        registered.forEach(each ->
                text.append(" There are instances of ").append(place(each)).append('.'));
        List<ServiceName> subscribed = first(subscriptionsLike(call, service).filter(other));
        subscribed.forEach(each ->
                text.append(" The consumer subscribes to ").append(place(each)).append('.'));
        return respond(found, false, text.toString(), null, registered, subscribed);
    }

    /** Returns services that the consumer subscribes to, among them those of this name. */
    private Stream<ServiceKey> subscriptionsLike(HttpCall call, ServiceKey service) {
        String consumer = call.params().get(CONSUMER);
        if (consumer == null) {
            return Stream.empty();
        }
        ListQuery named = new ListQuery(
                new SearchTerms(List.of(service.name().toLowerCase(Locale.ROOT))), "", 1, Paging.SIZE_MAX);
        Consumers.Query query = Consumers.Query.of(consumer, null, null, named, policy.readable(call.caller()));
        return consumers.find(query).found().consumers().pageItems().stream()
                .map(row -> row.service().key());
    }

    private static List<ServiceName> first(Stream<ServiceKey> keys) {
        return keys.distinct()
                .sorted()
                .limit(ELSEWHERE_MAX)
                .map(ServiceName::of)
                .toList();
    }

    private static String place(ServiceName service) {
        return service.groupName() + ServiceKey.SEPARATOR + service.serviceName() + " in the namespace "
                + service.namespaceId();
    }

    private Subscription subscription(HttpCall call, ServiceKey service, Consumers.@Nullable Address address) {
        Params params = call.params();
        String consumer = params.get(CONSUMER);
        Selection asked =
                Selection.of(params.get(CLUSTERS), Viewer.of(params.get(ZONE), consumer == null ? "" : consumer));
        if (consumer == null) {
            return new Subscription(null, asked, List.of(), List.of());
        }
        Consumers.Merged found = consumers.find(Consumers.Query.of(
                consumer, ServiceName.of(service), address, ListQuery.FIRST, policy.readable(call.caller())));
        // Of several subscriptions, explain one that is behind, or else one that has the instance.
        Consumers.Row chosen = found.found().consumers().pageItems().stream()
                .min(Comparator.comparing((Consumers.Row row) -> row.behindSeconds() == null)
                        .thenComparing(row -> Boolean.FALSE.equals(row.holds())))
                .orElse(null);
        return chosen == null
                ? new Subscription(null, asked, found.unreachable(), similar(call, service, consumer))
                : new Subscription(chosen, chosen.selection(), found.unreachable(), List.of());
    }

    /** Returns the names of the service's subscribers that contain the given one. */
    private List<String> similar(HttpCall call, ServiceKey service, String consumer) {
        if (consumer.length() > Consumers.NAME_MAX) {
            return List.of();
        }
        Consumers.Query query = new Consumers.Query(
                null,
                ServiceName.of(service),
                consumer,
                null,
                null,
                false,
                false,
                ListQuery.FIRST,
                policy.readable(call.caller()),
                null,
                true);
        return consumers.find(query).found().consumers().pageItems().stream()
                .map(Consumers.Row::shownName)
                .distinct()
                .sorted()
                .limit(ELSEWHERE_MAX)
                .toList();
    }

    private Finding find(HttpCall call, ServiceKey service, Consumers.Address address) {
        Params params = call.params();
        Subscription subscription = subscription(call, service, address);
        Selection selection = subscription.selection();
        ServiceView view = services.viewOrAbsent(service);
        // The address may be registered in several clusters; the one that comes closest to serving decides.
        InstanceRows.Row instance = instances.of(service).stream()
                .filter(row -> row.port() == address.port() && Spellings.same(row.ip(), address.ip()))
                .max(Comparator.comparing(row -> listed(row, view, selection)))
                .orElse(null);
        Reason reason = instance == null ? Reason.NOT_REGISTERED : listed(instance, view, selection);
        String user = params.get(USER);
        if (user != null
                && policy.clientsMustLogIn()
                && (policy.accounts().user(user) == null
                        || !policy.allows(Principal.user(user), Rule.DISCOVER, Resource.of(service)))) {
            reason = Reason.NO_PERMISSION;
        } else if (params.get(CONSUMER) != null) {
            reason = subscription.row() == null && !subscription.unreachable().isEmpty()
                    ? Reason.UNKNOWN
                    : delivered(reason, subscription.row());
        }
        String text = reason.text.formatted(Hosts.bracketed(address.ip()) + ":" + address.port());
        if (instance != null) {
            text += reason == Reason.DRAINED ? drainedArea(instance, view) : rule(reason, instance, view, selection);
        }
        if (instance != null) {
            text += sickness("It", instance);
        }
        if (instance != null && reason != Reason.DRAINED) {
            text += instances.overrides(service, instance).stream()
                    .map(each -> override(each.getKey(), each.getValue()))
                    .collect(Collectors.joining());
        }
        if (instance != null && instance.source() == InstanceRows.Source.MIRROR) {
            text += " It is a copy: the instance is registered on the other side of a mirror.";
        }
        return new Finding(reason, text, instance, subscription);
    }

    /** Returns the sentence that says why an instance is sick, or nothing. */
    private static String sickness(String name, InstanceRows.Row row) {
        Diagnosis sick = row.sick();
        return sick == null ? "" : " " + name + " is sick: " + sick.inEnglish() + ".";
    }

    /** Names the sick instances beside the one that is explained. */
    private static String sickOthers(List<InstanceRows.Row> rows, InstanceRows.@Nullable Row explained) {
        List<InstanceRows.Row> sick = rows.stream()
                .filter(row -> row.sick() != null)
                .filter(row -> explained == null
                        || row.port() != explained.port()
                        || !row.ip().equals(explained.ip()))
                .toList();
        return sick.stream()
                        .limit(SICK_MAX)
                        .map(row -> sickness(Hosts.bracketed(row.ip()) + ":" + row.port(), row))
                        .collect(Collectors.joining())
                + (sick.size() > SICK_MAX ? " Further sick instances: " + (sick.size() - SICK_MAX) + "." : "");
    }

    private static String override(OverrideTarget target, InstanceOverride set) {
        String values = Stream.of(
                        set.enabled() == null ? "" : "enabled=" + set.enabled(),
                        set.weight() == null ? "" : "weight=" + set.weight(),
                        set.metadata().isEmpty()
                                ? ""
                                : "the metadata "
                                        + UntrustedText.truncate(set.metadata().toString(), 100))
                .filter(each -> !each.isEmpty())
                .collect(Collectors.joining(", "));
        return " An override with the scope " + target.scope().name().toLowerCase(Locale.ROOT) + " has set " + values
                + " since " + Instant.ofEpochSecond(set.setAtMillis() / 1_000) + ".";
    }

    /** Returns the sentence that names a drained network or zone with this instance, if there is one. */
    private String drainedArea(InstanceRows.Row row, ServiceView view) {
        Instance instance = view.instance(row.ip(), row.port(), row.clusterName());
        return instance == null
                ? ""
                : services.drains().covering(instance).stream()
                        .filter(Drain::isOfArea)
                        .findFirst()
                        .map(drain -> " The drain is " + drain.id() + ".")
                        .orElse("");
    }

    /** Returns the sentence that names the traffic rule and its effect, or nothing if the rule is not the reason. */
    private String rule(Reason reason, InstanceRows.Row row, ServiceView view, Selection selection) {
        ServiceKey scope = services.traffic().scopeInForce(view.key());
        Instance instance = view.instance(row.ip(), row.port(), row.clusterName());
        if (scope == null || instance == null) {
            return "";
        }
        String name = Traffic.isDefault(scope) ? " The namespace's default rule" : " The service's rule";
        return switch (reason) {
            case OTHER_ZONE -> {
                String zone = view.zoneOf(selection.viewer());
                Selection overGrpc = Selection.of(selection.clusters(), Viewer.overGrpc(zone, ""));
                yield name + " has nearby=true, the instance is in zone "
                        + services.zones().of(instance) + ", and zone " + zone + " is large enough."
                        + (view.shows(instance, view.zoneFilter(overGrpc))
                                ? " gRPC clients and our client are shown it, because that zone lacks its cluster."
                                : "");
            }
            case WARMING ->
                name + " has warmUpSeconds=" + view.rule().warmUpSeconds() + ", and it now gets "
                        + Objects.requireNonNull(view.warming().get(instance.key()))
                                .percent() + "% of its share.";
            case SERVING -> {
                ZoneFilter filter = view.zoneFilter(selection);
                Subset lacked = filter == null
                        ? null
                        : filter.borrowedFor(services.zones().of(instance), instance);
                yield lacked == null
                        ? ""
                        : name + " has nearby=true, but zone " + view.zoneOf(selection.viewer())
                                + " has no serving instance of " + lacked
                                + (view.warming().isEmpty() ? "." : " that has warmed up.");
            }
            default -> "";
        };
    }

    private static Reason listed(InstanceRows.Row row, ServiceView view, Selection selection) {
        return switch (row.state()) {
            case GONE -> Reason.GONE;
            case HIDDEN -> Reason.HIDDEN;
            case DRAINED -> Reason.DRAINED;
            case DISABLED ->
                row.registered() != null && !row.registered().enabled() ? Reason.DISABLED : Reason.OVERRIDDEN;
            case HELD, UNHEALTHY, SERVING ->
                selection.admits(row.clusterName()) ? usable(row, view, selection) : Reason.OTHER_CLUSTER;
        };
    }

    private static Reason usable(InstanceRows.Row row, ServiceView view, Selection selection) {
        Instance instance = view.instance(row.ip(), row.port(), row.clusterName());
        if (instance != null && !view.shows(instance, view.zoneFilter(selection))) {
            return Reason.OTHER_ZONE;
        }
        InstanceRows.Settings shown = Objects.requireNonNull(row.shown());
        if (!shown.healthy()) {
            ServicePayload list = view.payload(selection);
            if (row.sick() == null || !list.keepsSick()) {
                return list.reachProtectionThreshold() ? Reason.PROTECTED : Reason.UNHEALTHY;
            }
        }
        if (shown.weight() == 0) {
            return Reason.NO_WEIGHT;
        }
        if (row.state() == InstanceRows.State.HELD) {
            return Reason.HELD;
        }
        if (row.sick() != null) {
            return shown.healthy() ? Reason.AVOIDED : Reason.ALL_SICK;
        }
        boolean warming = instance != null
                && !selection.viewer().seesWhole()
                && view.warming().containsKey(instance.key());
        return warming ? Reason.WARMING : Reason.SERVING;
    }

    private static Reason delivered(Reason listed, Consumers.@Nullable Row subscription) {
        if (subscription == null) {
            return listed.shown ? Reason.NOT_SUBSCRIBED : listed;
        }
        Boolean holds = subscription.holds();
        if (subscription.behindSeconds() == null) {
            return holds == null || holds == listed.shown ? listed : Reason.UNKNOWN;
        }
        if (Boolean.TRUE.equals(holds)) {
            return listed.shown ? Reason.OUTDATED : Reason.STALE;
        }
        return listed.shown ? Reason.BEHIND : listed;
    }
}
