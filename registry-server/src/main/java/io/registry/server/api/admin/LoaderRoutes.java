package io.registry.server.api.admin;

import io.registry.distro.model.ClientId;
import io.registry.proto.json.Utf8Json;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.balance.MemberLoads;
import io.registry.server.core.balance.Rebalancer;
import io.registry.server.core.client.ClientManager;
import io.registry.server.core.member.HostPort;
import io.registry.server.core.member.MemberLoad;
import io.registry.server.core.member.Members;
import io.registry.server.core.model.Fault;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.Subject;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Lists client connections and their count per member, and migrates connections to other members. */
final class LoaderRoutes {

    private static final String V2 = "/v2/core/loader";
    private static final String V3 = "/v3/admin/core/loader";
    private static final double DEFAULT_FACTOR = 0.1;

    private static final Param.Given<Integer> COUNT =
            Param.integer("count", "How many clients stay, at least 0.").required();
    private static final Param.Given<String> CONNECTION =
            Param.text("connectionId", "The id of a connection to this member.").required();
    private static final Param<HostPort> REDIRECT = Param.text(
                    "redirectAddress", "The target's HTTP address, as host:port. Without it, this member chooses.")
            .map(LoaderRoutes::target);
    private static final Param<Double> FACTOR = Param.decimal(
            "loaderFactor", "How far above the mean a member counts as overloaded, 0 to 1; 0.1 by default.");
    private static final Param<Double> FACTOR_ALIAS =
            Param.decimal("loaderFactorStr", "Another name for loaderFactor.");

    private static final String CURRENT = "Lists the connections to this member by their ids.";
    private static final String CLUSTER = "Reports the load and the number of connections of each member.";
    private static final String DRAIN = "Migrates clients at the rebalancing rate until a number of them remain.";
    private static final String MOVE = "Migrates one client now.";
    private static final String REBALANCE = "Makes overloaded members migrate their excess clients.";

    private static final Response SUCCESS = Response.text(200, "success");

    record Connection(MetaInfo metaInfo) {}

    record MetaInfo(
            String connectType,
            String clientIp,
            String remoteIp,
            int remotePort,
            String version,
            String connectionId,
            long createTime,
            String appName,
            Map<String, String> labels) {}

    /** The statistics cover only the members that answered. */
    record ClusterLoad(
            long total,
            int min,
            int avg,
            int max,
            int memberCount,
            int metricsCount,
            double threshold,
            List<Detail> detail,
            boolean completed) {}

    /** Nacos 2 has the figures in {@code metric}, and Nacos 3 beside the address. */
    record Detail(
            String address,
            Metric metric,
            @Nullable Integer sdkConCount,
            @Nullable Integer conCount,
            @Nullable String load,
            @Nullable String cpu) {

        Detail forV2() {
            return new Detail(address, metric, null, null, null, null);
        }
    }

    record Metric(String load, String sdkConCount, String cpu, String conCount) {}

    private final ClientManager clients;
    private final MemberLoads loads;
    private final Rebalancer rebalancer;

    LoaderRoutes(ClientManager clients, MemberLoads loads, Rebalancer rebalancer) {
        this.clients = clients;
        this.loads = loads;
        this.rebalancer = rebalancer;
    }

    void addTo(Routes routes) {
        routes.under(V3, Access.inspect(Subject.ALL))
                .get("/current", currentV3Operation())
                .get("/cluster", clusterV3Operation().costing(Cost.SMALL))
                .with(Access.ADMINISTER)
                .post("/reloadCurrent", drainV3Operation())
                .post("/reloadClient", moveV3Operation())
                .post("/smartReloadCluster", rebalanceV3Operation());
        routes.under(V2, Access.inspect(Subject.ALL))
                .get("/current", currentV2Operation())
                .get("/cluster", clusterV2Operation().costing(Cost.SMALL));
        // v2 uses GET for these changes and answers in plain text.
        routes.under(V2, Access.ADMINISTER.audited(Audit.ALWAYS))
                .speaking(NacosDialect.V1)
                .get("/reloadCurrent", drainV2Operation().costing(Cost.SMALL))
                .get("/reloadClient", moveV2Operation().costing(Cost.SMALL))
                .get("/smartReloadCluster", rebalanceV2Operation().costing(Cost.SMALL));
    }

    private Operation drainV3Operation() {
        return Operation.of(DRAIN, call -> drain(call, ResultBody.OK))
                .params(COUNT, REDIRECT)
                .returns(String.class);
    }

    private Operation drainV2Operation() {
        return Operation.of(DRAIN, call -> drain(call, SUCCESS))
                .params(COUNT, REDIRECT)
                .returnsText();
    }

    private Response drain(HttpCall call, Response done) {
        int keep = call.params().get(COUNT);
        if (keep < 0) {
            throw COUNT.refusal(keep, "how many clients stay, at least 0");
        }
        call.await(rebalancer.drainTo(keep, call.params().get(REDIRECT)));
        return done;
    }

    private Operation moveV3Operation() {
        return Operation.of(MOVE, call -> move(call, ResultBody.OK))
                .params(CONNECTION, REDIRECT)
                .returns(String.class);
    }

    private Operation moveV2Operation() {
        return Operation.of(MOVE, call -> move(call, SUCCESS))
                .params(CONNECTION, REDIRECT)
                .returnsText();
    }

    private Response move(HttpCall call, Response done) {
        String connection = call.params().get(CONNECTION);
        if (!call.await(rebalancer.move(new ClientId(connection), call.params().get(REDIRECT)))) {
            throw Fault.NO_CLIENT.error("connectionId: " + UntrustedText.truncate(connection)
                    + " (expected: of a client that is connected to this node)");
        }
        return done;
    }

    private Operation rebalanceV3Operation() {
        return Operation.of(REBALANCE, call -> RecordJson.success(rebalance(call)))
                .params(FACTOR, FACTOR_ALIAS)
                .returns(String.class);
    }

    private Operation rebalanceV2Operation() {
        return Operation.of(REBALANCE, call -> Response.text(200, rebalance(call)))
                .params(FACTOR, FACTOR_ALIAS)
                .returnsText();
    }

    private String rebalance(HttpCall call) {
        double factor = Objects.requireNonNullElse(call.params().either(FACTOR, FACTOR_ALIAS), DEFAULT_FACTOR);
        if (!(factor >= 0 && factor <= 1)) {
            throw FACTOR.refusal(factor, "0 to 1");
        }
        int moving = call.await(rebalancer.rebalance(factor));
        return moving == 0 ? "ignore" : "ok";
    }

    private static HostPort target(String address) {
        HostPort parsed;
        try {
            parsed = HostPort.of(address);
        } catch (IllegalArgumentException e) {
            throw REDIRECT.refusal(address, "host:port");
        }
        if (parsed.port() < 1 || parsed.port() > 65_535) {
            throw REDIRECT.refusal(address, "a port of 1 to 65535");
        }
        return parsed;
    }

    private Operation currentV3Operation() {
        return Operation.of(CURRENT, call -> ResultBody.success(current()))
                .returns(Map.class, String.class, Connection.class);
    }

    private Operation currentV2Operation() {
        return Operation.of(CURRENT, call -> Response.json(current().toBytes()))
                .returnsBare(Map.class, String.class, Connection.class);
    }

    private Utf8Json current() {
        Utf8Json body = new Utf8Json(1024).beginObject();
        clients.connections().forEach((client, details) -> {
            PageBody.checkRoom(body, PageBody.BYTES_MAX, "one client by its clientId");
            MetaInfo info = new MetaInfo(
                    "GRPC",
                    details.address().declared(),
                    details.address().proven(),
                    details.remotePort(),
                    details.version(),
                    client.value(),
                    details.connectedMillis(),
                    details.appName(),
                    details.labels());
            body.name(client.value()).rawValue(RecordJson.bytes(new Connection(info)));
        });
        return body.endObject();
    }

    private Operation clusterV3Operation() {
        return Operation.of(CLUSTER, call -> RecordJson.success(cluster(call, UnaryOperator.identity())))
                .returns(ClusterLoad.class);
    }

    private Operation clusterV2Operation() {
        return Operation.of(CLUSTER, call -> RecordJson.bare(cluster(call, Detail::forV2)))
                .returnsBare(ClusterLoad.class);
    }

    private ClusterLoad cluster(HttpCall call, UnaryOperator<Detail> shape) {
        List<MemberLoads.Report> members = call.await(loads.everywhere(Members.DEADLINE));
        IntSummaryStatistics counts = new IntSummaryStatistics();
        List<Detail> details = new ArrayList<>();
        for (MemberLoads.Report each : members) {
            MemberLoad load = each.load();
            if (load != null) {
                counts.accept(load.clients());
                String count = Integer.toString(load.clients());
                Metric metric =
                        new Metric(Double.toString(load.systemLoad()), count, Double.toString(load.cpu()), count);
                details.add(new Detail(
                        each.member().http(), metric, load.clients(), load.clients(), metric.load(), metric.cpu()));
            }
        }
        int average = (int) counts.getAverage();
        return new ClusterLoad(
                counts.getSum(),
                details.isEmpty() ? 0 : counts.getMin(),
                average,
                details.isEmpty() ? 0 : counts.getMax(),
                members.size(),
                details.size(),
                average * (1 + DEFAULT_FACTOR),
                details.stream().map(shape).toList(),
                details.size() == members.size());
    }
}
