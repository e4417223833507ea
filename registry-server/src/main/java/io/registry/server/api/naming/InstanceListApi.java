package io.registry.server.api.naming;

import io.registry.api.model.ServiceKey;
import io.registry.proto.json.ServiceInfoJson;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Lists a service's instances, which also subscribes 1.x clients. All responses and pushes of one revision share the
 * encoded hosts.
 */
final class InstanceListApi {

    /** The stored length of an agent: enough for a name and a version. */
    private static final int AGENT_MAX = 256;

    static final Param.Given<String> APP = Param.text(
                    "app", "The caller's application, as lists of subscribers show it.")
            .orElse("");

    /** Describes what {@link ServiceInfoJson} writes. */
    record ServiceInfo(
            String name,
            String groupName,
            String clusters,
            long cacheMillis,
            List<Host> hosts,
            long lastRefTime,
            String checksum,
            boolean allIPs,
            boolean reachProtectionThreshold,
            boolean valid) {}

    private final Discovery discovery;
    private final HttpSubscriptions subscriptions;
    private final Switches switches;
    private final PushAgents agents;
    private final ListEncoding encoding;

    InstanceListApi(Discovery discovery, HttpSubscriptions subscriptions, Switches switches, ListEncoding encoding) {
        this.discovery = discovery;
        this.subscriptions = subscriptions;
        this.switches = switches;
        this.encoding = encoding;
        this.agents = new PushAgents(switches);
    }

    /** Returns the parameter with which a caller subscribes; its name differs between versions. */
    static Param.Given<Integer> pushPort(String name) {
        return Param.integer(name, "The UDP port at which a Nacos client wants pushes; 0 for none.")
                .orElse(0);
    }

    /**
     * Answers with the service object.
     *
     * @param udpPort where the caller listens for pushes, or 0 if it does not
     * @param wrap adds what the version of the API has around the object
     */
    Response answer(HttpCall call, ServiceKey service, Selection selection, int udpPort, UnaryOperator<Response> wrap) {
        ServiceAnswer answer = find(call, service, selection, udpPort);
        return encoding.fill(call, wrap.apply(around(answer)), answer.payload());
    }

    private ServiceAnswer find(HttpCall call, ServiceKey service, Selection selection, int udpPort) {
        discovery.requireKnown(service, selection);
        // Push only to the request's source address, so that a caller cannot direct datagrams at other hosts.
        if (udpPort > 0 && udpPort <= 65_535 && switches.pushEnabled() && agents.listens(call.agent())) {
            String agent = call.agent();
            ServiceAnswer subscribed = call.await(subscriptions.renew(
                    service,
                    Selection.of(selection.clusters(), selection.viewer()),
                    new HttpSubscriptions.Endpoint(
                            call.address().proven(),
                            udpPort,
                            agent.substring(0, Math.min(AGENT_MAX, agent.length())),
                            call.params().get(APP))));
            if (!selection.healthyOnly()) {
                return subscribed;
            }
        }
        return discovery.answer(service, selection);
    }

    private Response around(ServiceAnswer answer) {
        ServiceKey service = answer.service();
        return Response.json(
                ServiceInfoJson.head(
                        service.groupedName(), service.group(), answer.clusters(), switches.pushCacheMillis()),
                ListEncoding.GAP,
                ServiceInfoJson.tail(answer.lastRefTime(), answer.payload().reachProtectionThreshold()));
    }
}
