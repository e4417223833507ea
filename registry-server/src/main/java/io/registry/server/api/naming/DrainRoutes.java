package io.registry.server.api.naming;

import io.registry.server.core.command.DrainOperator;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.AddressSearch;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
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
import io.registry.server.http.Routes;
import io.registry.server.http.SearchTerms;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.SortOrder;
import io.registry.server.http.Subject;
import io.registry.server.http.Watch;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code /v3/admin/ns/drain}: takes an address, a network, a zone or a client out of traffic in all services. Not in Nacos. */
final class DrainRoutes {

    /** Longer than any id of a client or drain. */
    private static final int ID_MAX = 256;

    private static final Map<String, Comparator<Drain>> COLUMNS = Map.of(
            "address",
            Comparator.comparing(drain -> drain.isOfArea()
                    ? drain.network() + drain.zone()
                    : drain.addresses().get(0).toString()),
            "expiry",
            Comparator.comparingLong(Drain::endMillis));

    private static final Param<String> IP = Param.text("ip", "The address to drain.");
    private static final Param<Integer> PORT = Param.integer("port", "Only this port of the address.");
    private static final Param<String> CLIENT =
            id("clientId", "Instead of ip: the addresses that this client has registered now.");
    private static final Param<String> NETWORK =
            Param.text("network", "Instead of ip: a network, such as 10.1.0.0/16.");
    private static final Param<String> ZONE = Param.text("zone", "Instead of ip: the instances of a zone.");
    private static final ParamGroup<DrainOperator.Target> TARGET =
            ParamGroup.of(DrainRoutes::target, IP, PORT, CLIENT, NETWORK, ZONE);
    private static final Param<String> ID = id("id", "Instead of a target: the id of the drain.");
    private static final Param<String> LISTED_IP =
            Param.text("ip", "Only drains of this address, or of its networks or zone.");
    private static final Param.Given<String> SORT = SortOrder.param(COLUMNS);
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    record DrainRow(
            String id,
            List<String> addresses,
            @Nullable Long expiresAtMillis,
            @Nullable String network,
            @Nullable String zone) {}

    /** {@code emptied} names the first of the services that would have no instance left. */
    record DrainPreview(int instances, int services, int emptiedCount, List<EmptiedService> emptied) {}

    record EmptiedService(String namespaceId, String groupName, String serviceName) {}

    private final DrainOperator drains;
    private final Consumer<? super RegistryEvent> audit;

    DrainRoutes(DrainOperator drains, Consumer<? super RegistryEvent> audit) {
        this.drains = drains;
        this.audit = audit;
    }

    void addTo(Routes routes) {
        routes.under("/v3/admin/ns/drain", Access.operate(Subject.ALL).audited(Audit.BY_HANDLER))
                .put("", startOperation())
                .delete("", removeOperation())
                .with(Access.inspect(Subject.ALL))
                .get("/preview", previewOperation())
                .get("/list", listOperation(), Watch.LOCAL);
    }

    private Operation startOperation() {
        return Operation.of(
                        "Takes an address, a network, a zone or a client out of traffic in all services.", this::start)
                .costing(Cost.URGENT)
                .params(TARGET, Expiry.AT, Expiry.AFTER)
                .returns(DrainRow.class);
    }

    private Response start(HttpCall call) {
        Params params = call.params();
        Drain drain = call.await(drains.start(params.get(TARGET), Expiry.read(params, drains.nowMillis())));
        audit.accept(new RegistryEvent.Drained(drain, call.origin(), drains.namespacesOf(drain)));
        return RecordJson.success(row(drain));
    }

    private Operation removeOperation() {
        return Operation.of("Ends a drain, and returns whether there was one.", this::remove)
                .costing(Cost.URGENT)
                .params(TARGET, ID)
                .returns(Boolean.class);
    }

    private Response remove(HttpCall call) {
        Params params = call.params();
        String id = params.get(ID);
        if (id != null) {
            params.refuse("none beside id", IP, PORT, CLIENT, NETWORK, ZONE);
        }
        Optional<Drain> removed = call.await(id == null ? drains.remove(params.get(TARGET)) : drains.remove(id));
        removed.ifPresent(drain -> audit.accept(new RegistryEvent.DrainEnded(drain, call.origin())));
        return RecordJson.success(removed.isPresent());
    }

    private Operation previewOperation() {
        return Operation.of("Counts what a drain would affect.", this::preview)
                .costing(call -> urgent(
                        call.params().sent(NETWORK) == null && call.params().sent(ZONE) == null))
                .params(TARGET)
                .returns(DrainPreview.class);
    }

    private Response preview(HttpCall call) {
        DrainOperator.Preview preview = drains.preview(call.params().get(TARGET));
        List<EmptiedService> emptied = preview.emptied().stream()
                .map(service -> new EmptiedService(service.namespace(), service.group(), service.name()))
                .toList();
        return RecordJson.success(
                new DrainPreview(preview.instances(), preview.services(), preview.emptiedCount(), emptied));
    }

    private Operation listOperation() {
        return Operation.of("Lists the drains.", this::list)
                .costing(call -> urgent(call.params().sent(LISTED_IP) != null))
                .params(LISTED_IP, SearchTerms.PARAM, SORT, PAGING)
                .returns(Page.class, DrainRow.class);
    }

    private Response list(HttpCall call) {
        Params params = call.params();
        Paging paging = params.get(PAGING);
        String ip = params.get(LISTED_IP);
        AddressSearch search = new AddressSearch(params.get(SearchTerms.PARAM));
        params.refuse("none; search finds a network or zone", NETWORK, ZONE);
        List<Drain> all = ip == null ? drains.list() : drains.list(ip);
        List<Drain> found = all.stream()
                .filter(drain -> drain.isOfArea()
                        ? search.match("", 0, drain.id())
                        : drain.addresses().stream()
                                .anyMatch(each -> search.match(each.ip(), each.port(), drain.id(), each.toString())))
                .toList();
        return RecordJson.success(
                PageBody.rows(paging.of(SortOrder.apply(params.get(SORT), found, COLUMNS)), DrainRoutes::row));
    }

    private static Cost urgent(boolean isNarrow) {
        return isNarrow ? Cost.URGENT : Cost.URGENT_SCAN;
    }

    private static DrainRow row(Drain drain) {
        List<String> addresses =
                drain.distinctAddresses().stream().map(Drain.Address::toString).toList();
        return new DrainRow(
                drain.id(),
                addresses,
                Expiry.orNull(drain.expiresAtMillis()),
                drain.network().isEmpty() ? null : drain.network(),
                drain.zone().isEmpty() ? null : drain.zone());
    }

    private static DrainOperator.Target target(Params params) {
        params.refuse(
                "none, because a drain covers all services",
                ServiceNames.NAME,
                ServiceNames.GROUP,
                ServiceNames.NAMESPACE,
                InstanceParams.CLUSTER);
        String client = params.get(CLIENT);
        if (client != null) {
            params.refuse("none beside clientId", IP, PORT, NETWORK, ZONE);
            return new DrainOperator.OfClient(client);
        }
        String network = params.get(NETWORK);
        if (network != null) {
            params.refuse("none beside network", IP, PORT, ZONE);
            return new DrainOperator.OfNetwork(network);
        }
        String zone = params.get(ZONE);
        if (zone != null) {
            params.refuse("none beside zone", IP, PORT);
            return new DrainOperator.OfZone(zone);
        }
        String ip = params.get(IP.required("Required parameter 'ip' or 'clientId' is not present"));
        return new DrainOperator.OfAddress(new Drain.Address(ip, params.get(PORT.orElse(Drain.Address.ALL_PORTS))));
    }

    private static Param<String> id(String name, String description) {
        return Param.text(name, description).map(id -> {
            NodeLimits.checkText(name, id, ID_MAX);
            return id;
        });
    }
}
