package io.registry.server.api.naming;

import io.registry.server.core.command.InstanceOperator;
import io.registry.server.core.command.ServiceOperator;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.push.HttpSubscriptions;
import io.registry.server.core.query.Discovery;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import java.util.function.Consumer;

/** The HTTP API of services and instances, in all its versions. */
public final class NamingFeature implements Feature {

    private final NodeContext node;
    private final HttpSubscriptions subscriptions;
    private final SubscriberSearch search;
    private final ListEncoding encoding;
    private final Consumer<String> checkHeaders;

    /** {@code checkHeaders} refuses the headers of a health check unless all would be sent. */
    public NamingFeature(
            NodeContext node,
            HttpSubscriptions subscriptions,
            SubscriberSearch search,
            boolean compressLists,
            Consumer<String> checkHeaders) {
        this.checkHeaders = checkHeaders;
        this.node = node;
        this.subscriptions = subscriptions;
        this.search = search;
        this.encoding = new ListEncoding(compressLists);
    }

    @Override
    public void routes(Routes routes) {
        Discovery discovery = node.discovery();
        InstanceOperator instances = node.operators().instances();
        ServiceOperator services = node.operators().services();
        InstanceListApi lists = new InstanceListApi(discovery, subscriptions, node.switches(), encoding);
        HeartbeatApi heartbeats = new HeartbeatApi(instances);
        SubscriberList subscribers = new SubscriberList(search);
        Deregistrations deregistrations = new Deregistrations(instances, discovery, node.audit());
        FormInstances instanceForms = new FormInstances(instances, deregistrations, node.switches());
        CheckSecrets secrets = new CheckSecrets(node.policy());
        FormServices serviceForms = new FormServices(services, secrets, checkHeaders);
        new V1InstanceRoutes(instances, deregistrations, discovery, lists, node.switches()).addTo(routes);
        new BeatRoutes(heartbeats).addTo(routes);
        new V1ServiceRoutes(services, discovery, subscribers, secrets).addTo(routes);
        new CatalogRoutes(discovery, secrets).addTo(routes);
        new ClusterRoutes(services, serviceForms).addTo(routes);
        new V2InstanceRoutes(instances, discovery, lists, heartbeats, instanceForms).addTo(routes);
        new V2ServiceRoutes(serviceForms, discovery).addTo(routes);
        new ClientInstanceRoutes(instanceForms, instances, discovery, encoding).addTo(routes);
        new AdminInstanceRoutes(instanceForms, instances, discovery).addTo(routes);
        new AdminServiceRoutes(serviceForms, discovery, subscribers).addTo(routes);
        new OverrideRoutes(node.operators().overrides()).addTo(routes);
        new DrainRoutes(node.operators().drains(), node.audit()).addTo(routes);
        new MassLossRoutes(node.operators().losses()).addTo(routes);
    }
}
