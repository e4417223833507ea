package io.registry.server.console;

import com.google.common.collect.Comparators;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Grant;
import io.registry.server.auth.Resource;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.Core;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.push.ConfigListenerView;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.ListenerOutcome;
import io.registry.server.core.push.ListenerState;
import io.registry.server.core.query.Page;
import io.registry.server.http.Access;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.Cost;
import io.registry.server.http.GrayParams;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Watch;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/cs/config/listeners}: who listens to an entry on any member, and whether each has its newest text. */
final class ListenerRoutes {
    private static final int SCANNED_MAX = 100_000;

    /** The most characters of labels in a row. */
    private static final int LABEL_CHARS_MAX = 1_024;

    /**
     * A listener.
     *
     * @param clientIp the address that the client declares, which the rules of gray releases compare; like labels, only on request
     * @param grayName the release whose text is due to it; left out for the plain text
     * @param inferredApplication the only application that registers from its address, if it declares no name
     * @param state the name of a {@link ListenerState}; only on request
     * @param reason what the client has said about that state; left out if nothing
     */
    record Row(
            String ip,
            String application,
            String protocol,
            String member,
            String md5,
            boolean current,
            @Nullable String clientIp,
            @Nullable String grayName,
            @Nullable Map<String, String> labels,
            @Nullable String inferredApplication,
            @Nullable String state,
            @Nullable String reason) {

        String textName() {
            return Objects.requireNonNullElse(grayName, "");
        }

        ListenerState knownState() {
            return current ? ListenerState.of(Objects.requireNonNullElse(state, "")) : ListenerState.BEHIND;
        }

        /** The outcome of a listener that is behind is that of an earlier text. */
        Row with(ListenerOutcome outcome) {
            return new Row(
                    ip,
                    application,
                    protocol,
                    member,
                    md5,
                    current,
                    clientIp,
                    grayName,
                    labels,
                    inferredApplication,
                    (current ? outcome.state() : ListenerState.BEHIND).externalName(),
                    current && !outcome.reason().isEmpty() ? outcome.reason() : null);
        }

        String shownName() {
            return Applications.shown(application, inferredApplication);
        }

        Row with(GrayClient claims) {
            return new Row(
                    ip,
                    application,
                    protocol,
                    member,
                    md5,
                    current,
                    UntrustedText.sanitize(claims.address()),
                    grayName,
                    shownLabels(claims),
                    inferredApplication,
                    state,
                    reason);
        }
    }

    /** With a kind and an expression, the rule of {@code grayName} is only planned. */
    record Query(
            String namespace,
            String group,
            String dataId,
            String md5,
            ListQuery listing,
            @Nullable String grayName,
            GrayRule.@Nullable Kind kind,
            @Nullable String expression,
            boolean claims,
            List<Grant> readable,
            boolean states) {}

    /** The listeners to which one text is due, whatever release is asked for. {@code grayName} is empty for the plain text. */
    record Share(String grayName, int total, int behind) {
        Share plus(Share other) {
            return new Share(grayName, total + other.total, behind + other.behind);
        }
    }

    /** A gray release without its text. It has one of {@code addresses}, {@code labels} and {@code percent}. */
    private record Release(
            String grayName,
            @Nullable String addresses,
            @Nullable String labels,
            @Nullable Integer percent,
            long modifyTime) {

        static Release of(GrayRelease release) {
            GrayRule rule = release.rule();
            return new Release(
                    rule.name(),
                    rule.kind() == GrayRule.Kind.ADDRESSES ? rule.expression() : null,
                    rule.kind() == GrayRule.Kind.LABELS ? rule.expression() : null,
                    rule.kind() == GrayRule.Kind.PERCENT ? Integer.valueOf(rule.expression()) : null,
                    release.entry().changedMillis());
        }
    }

    record Part(
            int total,
            int behind,
            List<Row> first,
            List<Share> shares,
            @Nullable List<ListenerOutcomes> outcomes) {}

    /**
     * {@code entryId} changes with each write. It and {@code md5} are empty if the entry does not exist. {@code shares} is
     * left out unless the entry has a gray release or one is planned, and {@code releases} unless it has one.
     * {@code outcomes} come only on request, and so does {@code olderMembers}, which is always empty.
     */
    private record Listeners(
            String md5,
            String entryId,
            int behind,
            Page<Row> listeners,
            @Nullable List<Share> shares,
            @Nullable List<Release> releases,
            @Nullable List<ListenerOutcomes> outcomes,
            @Nullable List<String> olderMembers) {}

    static final Comparator<Row> WORST_FIRST = Comparator.comparing(Row::knownState)
            .thenComparing(Row::shownName)
            .thenComparing(Row::ip)
            .thenComparing(Row::member);
    private static final Map<String, Comparator<Row>> COLUMNS = Map.of(
            "state",
            Comparator.comparing(Row::knownState),
            "application",
            Comparator.comparing(Row::shownName),
            "address",
            Comparator.comparing(Row::ip),
            "member",
            Comparator.comparing(Row::member));

    private static final ParamGroup<ListQuery> LISTING = ListQuery.params(COLUMNS);
    private static final Param.Given<String> GROUP =
            Param.text("groupName", "The group of the entry.").required();
    private static final Param.Given<String> DATA_ID =
            Param.text("dataId", "The name of the entry.").required();

    private static final Param.Given<Boolean> CLAIMS = Param.bool(
                    "claims", "If true, rows have the clientIp and the labels that the rules of gray releases compare.")
            .orElse(false);
    private static final Param.Given<Boolean> STATES = Param.bool(
                    "states",
                    "If true, each row has a state, and outcomes counts them for each text. The worst come first: rejected,"
                            + " retrying (a guess), behind, applying, restart-needed, received, applied.")
            .orElse(false);

    private final Core core;
    private final AccessPolicy policy;
    private final ConfigListeners.Polls polls;
    private final ClusterCalls cluster;
    private final Function<Query, ClusterCalls.Results<Part>> parts;

    ListenerRoutes(Core core, ConfigListeners.Polls polls, ClusterCalls cluster, AccessPolicy policy) {
        this.core = core;
        this.policy = policy;
        this.polls = polls;
        this.cluster = cluster;
        parts = cluster.define(
                "listeners",
                Query.class,
                Part.class,
                query -> begin(query, new Applications(core, query.readable())).get());
    }

    void addTo(Routes routes) {
        Access access = Access.inspect(call -> Resource.of(new ConfigKey(
                call.params().text("namespaceId", ""),
                call.params().text("groupName", Resource.ALL),
                call.params().text("dataId", Resource.ALL))));
        routes.under("/v3/admin/cs/config", access).get("/listeners", listenersOperation(), Watch.ACROSS_MEMBERS);
    }

    /** Asks the loop for this member's listeners. The result waits for them. */
    Supplier<Part> begin(Query query, Applications names) {
        ConfigKey key = new ConfigKey(query.namespace(), query.group(), query.dataId());
        var listing = core.configListeners().list(key, SCANNED_MAX, polls);
        return () -> local(
                query, texts(key, query), HttpCall.await(listing, "listeners").listeners(), names);
    }

    private Part local(Query query, ConfigTexts texts, List<ConfigListenerView> listeners, Applications names) {
        int depth = query.listing().depth();
        String member = cluster.self();
        boolean withStates = query.states();
        AddressSearch search = new AddressSearch(query.listing().search());
        List<Map.Entry<Row, ConfigListenerView>> found = listeners.stream()
                .filter(each -> search.isEmpty()
                        || search.match(
                                each.address(),
                                0,
                                each.address(),
                                each.application(),
                                Objects.requireNonNullElse(names.inferred(each), ""),
                                each.claims().address()))
                .map(each -> {
                    Row row = row(each, texts, query.md5(), member, names.inferred(each));
                    return Map.entry(withStates ? row.with(each.outcome()) : row, each);
                })
                .toList();
        List<Map.Entry<Row, ConfigListenerView>> rows = found.stream()
                .filter(each -> query.grayName() == null
                        || query.grayName().equals(each.getKey().grayName()))
                .toList();
        Comparator<Map.Entry<Row, ConfigListenerView>> order =
                Map.Entry.comparingByKey(query.listing().order(COLUMNS, WORST_FIRST));
        return new Part(
                rows.size(),
                (int) rows.stream().filter(each -> !each.getKey().current()).count(),
                rows.stream().collect(Comparators.least(depth, order)).stream()
                        .map(each -> query.claims()
                                ? each.getKey().with(each.getValue().claims())
                                : each.getKey())
                        .toList(),
                shares(found.stream()
                        .map(Map.Entry::getKey)
                        .map(row -> new Share(row.textName(), 1, row.current() ? 0 : 1))),
                withStates
                        ? ListenerOutcomes.summed(found.stream()
                                .map(each -> ListenerOutcomes.of(
                                        each.getKey().textName(),
                                        each.getKey().knownState(),
                                        each.getValue().refresh())))
                        : null);
    }

    private ConfigTexts texts(ConfigKey key, Query query) {
        ConfigTexts texts = core.local().store().state().texts(key);
        return query.grayName() == null || query.kind() == null || query.expression() == null
                ? texts
                : texts.planning(GrayRules.of(query.grayName(), query.kind(), query.expression()));
    }

    /** {@code plainMd5} is that of the member that asks. */
    private static Row row(
            ConfigListenerView listener, ConfigTexts texts, String plainMd5, String member, @Nullable String inferred) {
        ConfigTexts.Served served = texts.pick(listener.claims());
        GrayRule rule = served == null ? null : served.rule();
        return new Row(
                listener.address(),
                Consumers.truncate(listener.application()),
                listener.protocol().label(),
                member,
                listener.receivedMd5(),
                listener.receivedMd5()
                        .equals(
                                served == null || rule == null
                                        ? plainMd5
                                        : served.entry().md5()),
                null,
                rule == null ? null : rule.name(),
                null,
                inferred,
                null,
                null);
    }

    private static Map<String, String> shownLabels(GrayClient claims) {
        Map<String, String> shown = new TreeMap<>();
        int chars = 0;
        for (Map.Entry<String, String> label : claims.labels().entrySet()) {
            chars += label.getKey().length() + label.getValue().length();
            if (chars <= LABEL_CHARS_MAX) {
                shown.put(UntrustedText.sanitize(label.getKey()), UntrustedText.sanitize(label.getValue()));
            }
        }
        return shown;
    }

    private static List<Share> shares(Stream<Share> parts) {
        return List.copyOf(parts.collect(Collectors.toMap(Share::grayName, share -> share, Share::plus, TreeMap::new))
                .values());
    }

    private Operation listenersOperation() {
        return Operation.of(
                        "Lists the listeners of an entry, up to row 2,000, and whether each has the newest text that is due to it."
                                + " With grayName, only those that get that gray release; with a rule too, those that would get it.",
                        this::listeners)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(DATA_ID, GROUP, ServiceNames.NAMESPACE, GrayParams.RULE, CLAIMS, STATES, LISTING)
                .returns(Listeners.class);
    }

    private Response listeners(HttpCall call) {
        Params params = call.params();
        ConfigKey key = ConfigNames.key(params.get(ServiceNames.NAMESPACE), params.get(GROUP), params.get(DATA_ID));
        ListQuery listing = params.get(LISTING);
        Comparator<Row> order = listing.order(COLUMNS, WORST_FIRST);
        boolean withStates = params.get(STATES);
        GrayRule planned = params.get(GrayParams.RULE).orElse(null);
        ConfigTexts texts = core.local().store().state().texts(key);
        ConfigEntry entry = texts.plain();
        String md5 = entry == null ? "" : entry.md5();
        ClusterCalls.Results<Part> results = parts.apply(new Query(
                key.namespace(),
                key.group(),
                key.dataId(),
                md5,
                listing.head(),
                params.get(GrayParams.NAME),
                planned == null ? null : planned.kind(),
                planned == null ? null : planned.expression(),
                params.get(CLAIMS),
                policy.readable(call.caller()),
                withStates));
        Collection<Part> all = results.byMember().values();
        Page<Row> page = listing.merged(
                all.stream().flatMap(part -> part.first().stream()).toList(),
                order,
                all.stream().mapToInt(Part::total).sum());
        return RecordJson.success(
                new Listeners(
                        md5,
                        entry == null ? "" : Long.toString(entry.writeId() & Long.MAX_VALUE),
                        all.stream().mapToInt(Part::behind).sum(),
                        page,
                        texts.gray().isEmpty() && planned == null
                                ? null
                                : shares(all.stream().flatMap(part -> part.shares().stream())),
                        texts.gray().isEmpty()
                                ? null
                                : texts.gray().all().stream().map(Release::of).toList(),
                        withStates
                                ? ListenerOutcomes.summed(
                                        all.stream().flatMap(part -> Objects.requireNonNull(part.outcomes()).stream()))
                                : null,
                        withStates ? List.of() : null),
                results.unreachable());
    }
}
