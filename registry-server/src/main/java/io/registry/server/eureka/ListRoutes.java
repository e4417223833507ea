package io.registry.server.eureka;

import static io.registry.server.eureka.EurekaPaths.APP;
import static io.registry.server.eureka.EurekaPaths.ID;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import io.registry.server.core.service.Viewer;
import io.registry.server.eureka.EurekaBodies.ApplicationBody;
import io.registry.server.eureka.EurekaBodies.ApplicationsBody;
import io.registry.server.eureka.EurekaBodies.InstanceBody;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import io.registry.server.http.RouteGroup;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls that read. Lists come from a snapshot, and leave out what the caller may not discover. */
final class ListRoutes {

    /** Any {@code versions__delta} but -1, which Eureka sends for vips, lets a client ask for deltas. */
    private static final String WITH_DELTAS = "1";

    private static final String WITHOUT_DELTAS = "-1";

    /** No list has this hash, so the client fetches everything, and logs nothing. */
    private static final String FETCH_ALL = "FETCH_ALL_";

    /**
     * The share of deltas that send {@link #FETCH_ALL} without need. A hash cannot show that a client has missed one
     * removal and one addition; this repairs its list after ten minutes on average.
     */
    private static final double REPAIR_SHARE = 0.05;

    private static final Param<String> VIP =
            Param.text("vip", "The virtual address, in any case.").required();
    private static final Param<String> REGIONS = Param.text("regions", "Has no effect: there is one region.");

    private static final Param<String> ZONE =
            Param.text("zone", "The caller's zone, if not that of its address: a defined one, or * for all instances.");

    private final Discovery discovery;
    private final Snapshots snapshots;
    private final Permissions permissions;
    private final Counters counters;
    private final DoubleSupplier random;

    /** {@code random} gives numbers from 0 to 1, on any thread. */
    ListRoutes(
            Discovery discovery,
            Snapshots snapshots,
            Permissions permissions,
            Counters counters,
            DoubleSupplier random) {
        this.discovery = discovery;
        this.snapshots = snapshots;
        this.permissions = permissions;
        this.counters = counters;
        this.random = random;
    }

    void addTo(RouteGroup routes, Input[] scope) {
        routes.get("/apps", allOperation(scope))
                .get("/apps/delta", deltaOperation(scope))
                .get("/apps/{app}", applicationOperation(scope))
                .get("/apps/{app}/{id}", instanceOperation(scope))
                .get("/instances/{id}", anyInstanceOperation(scope))
                .get("/vips/{vip}", vipOperation(scope))
                .get("/svips/{vip}", secureVipOperation(scope));
    }

    private Operation read(String summary, String call, Handler handler, Class<?> body, Input[] scope) {
        Handler ofAllServices = request -> {
            discovery.requireAllServices();
            return handler.handle(request);
        };
        return Operation.of(summary, counters.counting(call, ofAllServices))
                .params(scope)
                .returnsBare(body)
                .returnsFile("application/xml");
    }

    private Operation allOperation(Input[] scope) {
        return read("Lists all instances.", "list", this::all, ApplicationsBody.class, scope)
                .params(REGIONS, ZONE);
    }

    private Response all(HttpCall call) {
        View view = view(call);
        return view.document("apps", writer -> {
            ApplicationList all = view.all();
            writer.applications(WITH_DELTAS, all.hash(), all);
        });
    }

    private Operation deltaOperation(Input[] scope) {
        return read("Lists the changes of the last three minutes.", "delta", this::delta, ApplicationsBody.class, scope)
                .params(REGIONS, ZONE);
    }

    /** The entries go with every hash, because Node's client ignores it. */
    private Response delta(HttpCall call) {
        View view = view(call);
        Snapshot snapshot = view.snapshot();
        // Only an empty list has the hash of one, so that hash cannot hide a missed change.
        boolean isEmpty = snapshot.all().isEmpty()
                || view.hidden().size() == snapshot.services().size();
        boolean fetchAll = !isEmpty && (!snapshot.complete() || random.getAsDouble() < REPAIR_SHARE);
        Response delta = view.documentIfItFits(fetchAll ? FETCH_ALL : "delta", writer -> {
            ApplicationList entries = snapshot.delta().entries().without(view.hidden());
            writer.applications(
                    entries.isEmpty() ? WITH_DELTAS : snapshot.delta().version(),
                    fetchAll ? FETCH_ALL : view.all().hash(),
                    entries);
        });
        // After an error, clients would keep their list and ask for the delta again.
        return delta != null
                ? delta
                : view.document(
                        "no delta", writer -> writer.applications(WITH_DELTAS, FETCH_ALL, ApplicationList.EMPTY));
    }

    private Operation vipOperation(Input[] scope) {
        return read(
                        "Lists the instances of a `vipAddress`.",
                        "query",
                        call -> vip(call, false),
                        ApplicationsBody.class,
                        scope)
                .params(VIP, REGIONS, ZONE);
    }

    private Operation secureVipOperation(Input[] scope) {
        return read(
                        "Lists the instances of a `secureVipAddress`.",
                        "query",
                        call -> vip(call, true),
                        ApplicationsBody.class,
                        scope)
                .params(VIP, REGIONS, ZONE);
    }

    private Response vip(HttpCall call, boolean secure) {
        View view = view(call);
        String vip = call.variable(VIP);
        return view.document((secure ? "svips/" : "vips/") + vip, writer -> {
            ApplicationList chosen =
                    ApplicationList.of(view.all().instances().filter(each -> each.hasVip(vip, secure)));
            writer.applications(WITHOUT_DELTAS, chosen.hash(), chosen);
        });
    }

    private Operation applicationOperation(Input[] scope) {
        return read("Lists an application's instances.", "query", this::application, ApplicationBody.class, scope)
                .params(APP, ZONE);
    }

    private Response application(HttpCall call) {
        View view = view(call);
        String name = EurekaPaths.application(call);
        List<ListedInstance> instances = view.snapshot().all().application(name);
        List<ListedInstance> shown = permitted(
                call,
                instances,
                view.hidden(),
                () -> new RegistryException(
                        ErrorCode.NOT_FOUND, "no such application: " + UntrustedText.truncate(name)));
        return view.document("apps/" + name, writer -> writer.application(name, shown));
    }

    private Operation instanceOperation(Input[] scope) {
        return read("Returns an instance.", "query", this::instance, InstanceBody.class, scope)
                .params(APP, ID);
    }

    /** Reads the current views, so that a script sees its own change at once. */
    private Response instance(HttpCall call) {
        List<ServiceView> services = EurekaPaths.scope(call).services(discovery, EurekaPaths.application(call));
        return one(call, services.stream().flatMap(service -> ListedInstance.of(service).stream()));
    }

    private Operation anyInstanceOperation(Input[] scope) {
        return read("Finds an instance in all applications.", "query", this::anyInstance, InstanceBody.class, scope)
                .params(ID);
    }

    private Response anyInstance(HttpCall call) {
        return one(
                call, snapshots.of(EurekaPaths.scope(call), Viewer.WHOLE).all().instances());
    }

    private Response one(HttpCall call, Stream<ListedInstance> candidates) {
        String id = call.variable(ID);
        List<ListedInstance> found =
                candidates.filter(each -> each.id().equals(id)).toList();
        Set<ServiceKey> services = found.stream().map(ListedInstance::service).collect(Collectors.toSet());
        Set<ServiceKey> hidden = permissions.hidden(call, EurekaPaths.scope(call), services);
        ListedInstance newest = permitted(call, found, hidden, () -> EurekaPaths.unknownInstance(call)).stream()
                .reduce(ListedInstance::newer)
                .orElseThrow();
        Encoding encoding = Encoding.of(call);
        try (Body body = new Body(encoding, Long.MAX_VALUE, Body.Edition.NONE)) {
            encoding.writer(body).instance(newest);
            return Objects.requireNonNull(body.finish().response());
        }
    }

    /** Returns the instances that the caller may see, and throws {@code absent} if there is none. */
    private List<ListedInstance> permitted(
            HttpCall call, List<ListedInstance> instances, Set<ServiceKey> hidden, Supplier<RegistryException> absent) {
        if (instances.isEmpty()) {
            throw absent.get();
        }
        List<ListedInstance> shown = instances.stream()
                .filter(each -> !hidden.contains(each.service()))
                .toList();
        // In access mode "report" nothing is hidden, and this reports a missing permission.
        permissions.require(
                call,
                Rule.DISCOVER,
                (shown.isEmpty() ? instances : shown).get(0).service(),
                absent);
        if (shown.isEmpty()) {
            throw new RegistryException(ErrorCode.OVERLOADED, "permissions have just changed, try again");
        }
        return shown;
    }

    private View view(HttpCall call) {
        Scope scope = EurekaPaths.scope(call);
        String zone = call.params().get(ZONE);
        // Each zone has a watch, so invented ones must not take their place.
        if (zone != null
                && !zone.equals(Viewer.WHOLE_ZONE)
                && !discovery.traffic().zones().containsKey(zone)) {
            throw ZONE.refusal(zone, "a defined zone, or *");
        }
        // It must scrape every instance, and its Eureka discovery cannot send a parameter.
        boolean prometheus = zone == null && call.agent().startsWith("Prometheus/");
        Snapshot snapshot = snapshots.of(
                scope,
                prometheus ? Viewer.WHOLE : Viewer.of(zone, call.address().apparent()));
        return new View(snapshot, permissions.hidden(call, scope, snapshot.services()), Encoding.of(call));
    }

    /** A snapshot as one caller gets it. */
    private record View(Snapshot snapshot, Set<ServiceKey> hidden, Encoding encoding) {

        Response document(String question, Consumer<BodyWriter> content) {
            return snapshot.documents().get(new Documents.Key(question, hidden, encoding), snapshot.version(), content);
        }

        @Nullable
        Response documentIfItFits(String question, Consumer<BodyWriter> content) {
            return snapshot.documents()
                    .getIfItFits(new Documents.Key(question, hidden, encoding), snapshot.version(), content);
        }

        ApplicationList all() {
            return snapshot.all().without(hidden);
        }
    }
}
