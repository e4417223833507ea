package io.registry.server.sim;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.Checksum;
import io.registry.distro.model.ClientId;
import io.registry.distro.sim.engine.Chance;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.command.ConnectionOperator;
import io.registry.server.core.service.Selection;
import io.registry.server.core.service.ServiceAnswer;
import io.registry.server.core.service.Viewer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An SDK client that publishes and subscribes over a connection, one request at a time. When the connection is lost, it
 * connects to another node within three seconds and repeats its requests. For each subscription it keeps the list that
 * arrived last.
 */
final class SdkModel {

    private static final long RECONNECT_MILLIS_MAX = 3_000;
    private static final long CALL_MILLIS_MAX = 3_000;
    static final int PORT = 9_000;

    private enum About {
        PUBLICATION,
        SUBSCRIPTION,
        QUERY
    }

    /**
     * A pending request, whose content is determined when it is sent.
     *
     * @param again whether it was already sent on an earlier connection
     */
    private record Todo(About about, ServiceKey service, boolean again) {}

    private final NamingWorld world;
    private final String name;
    private final String ip;
    private final Chance chance;
    private final boolean looksAtPushesOnly;
    private final SortedMap<ServiceKey, String> published = new TreeMap<>();
    private final SortedSet<ServiceKey> subscribed = new TreeSet<>();
    private final Map<ServiceKey, ReportedList> lastReceived = new LinkedHashMap<>();
    private final Set<Todo> todo = new LinkedHashSet<>();
    private boolean alive;
    private @Nullable Link link;
    private int links;
    private int turn;
    private int attempt;
    private boolean calling;
    private int calls;

    SdkModel(NamingWorld world, int number) {
        this.world = world;
        this.name = "c" + number;
        this.ip = "10.0.0." + number;
        this.chance = world.chance().of("client " + name);
        // Some SDKs ignore the response to a repeated subscription.
        this.looksAtPushesOnly = chance.odds(0.5);
        this.turn = chance.between(0, 9);
    }

    String name() {
        return name;
    }

    /** Returns its address, the same in all services. */
    String address() {
        return ip + ":" + PORT;
    }

    String ip() {
        return ip;
    }

    Selection selection() {
        return Selection.of("", Viewer.of(null, ip));
    }

    boolean isAlive() {
        return alive;
    }

    /** Returns what it wants to be published: the version by service. */
    SortedMap<ServiceKey, String> published() {
        return published;
    }

    /** Returns the services that it wants to know about. */
    SortedSet<ServiceKey> subscribed() {
        return subscribed;
    }

    /** Returns the last list received for a service, or null. */
    @Nullable
    ReportedList lastList(ServiceKey service) {
        return lastReceived.get(service);
    }

    @Nullable
    Link link() {
        return link;
    }

    /** Returns whether the current node has confirmed all requests. */
    boolean hasSentAll() {
        return link != null && todo.isEmpty() && !calling;
    }

    boolean uses(Link which) {
        return link == which;
    }

    void start() {
        if (!alive) {
            alive = true;
            connectAfter(0);
        }
    }

    void publish(ServiceKey service, String version) {
        published.put(service, version);
        say(About.PUBLICATION, service);
    }

    void withdraw(ServiceKey service) {
        published.remove(service);
        world.checks().unwanted(service, address());
        say(About.PUBLICATION, service);
    }

    void subscribe(ServiceKey service) {
        subscribed.add(service);
        say(About.SUBSCRIPTION, service);
    }

    void unsubscribe(ServiceKey service) {
        subscribed.remove(service);
        lastReceived.remove(service);
        say(About.SUBSCRIPTION, service);
    }

    void query(ServiceKey service) {
        say(About.QUERY, service);
    }

    /** Shuts the client down gracefully. */
    void close() {
        Link last = link;
        die();
        if (last != null) {
            last.closedByClient();
        }
    }

    /** Kills the client without deregistering. */
    void die() {
        alive = false;
        link = null;
        calling = false;
        todo.clear();
        lastReceived.clear();
        published.keySet().forEach(service -> world.checks().unwanted(service, address()));
    }

    /** Has it give up its connection by itself, and open another: what it publishes is away until then. */
    void reconnect() {
        Link last = link;
        if (last != null) {
            published.keySet().forEach(service -> world.checks().unwanted(service, address()));
            broken(last);
            last.closedByClient();
        }
    }

    /** Lets it read nothing for a while. */
    void block(long millis) {
        if (link != null) {
            link.block(millis);
        }
    }

    /** A connection is no longer of use. */
    void broken(Link lost) {
        if (link == lost) {
            link = null;
            calling = false;
            connectAfter(chance.upTo(RECONNECT_MILLIS_MAX));
        }
    }

    /** Receives a list. */
    void onList(Link by, ServiceKey service, ReportedList reported) {
        if (link != by) {
            return;
        }
        world.checks().arrived(by, service, reported);
        if (subscribed.contains(service)) {
            lastReceived.put(service, reported);
            world.trace().note(by.process().id(), "told", name + " " + service.name() + " " + reported, reported.sum());
        }
    }

    private void connectAfter(long millis) {
        int mine = ++attempt;
        world.loop().after(millis, () -> {
            if (mine == attempt && alive && link == null) {
                connect();
            }
        });
    }

    private void connect() {
        NodeProcess process = world.reachable(name, turn++);
        Link next = process == null ? null : process.open(this, new ClientId(name + "#" + (links + 1)));
        if (next == null) {
            connectAfter(chance.between(100, 500));
            return;
        }
        boolean again = links > 0;
        links++;
        link = next;
        world.trace()
                .note(
                        next.process().id(),
                        "connected",
                        next.id(),
                        Checksum.of(next.id().value()));
        todo.clear();
        published.keySet().forEach(service -> todo.add(new Todo(About.PUBLICATION, service, again)));
        subscribed.forEach(service -> todo.add(new Todo(About.SUBSCRIPTION, service, again)));
        call();
    }

    private void say(About about, ServiceKey service) {
        if (link != null) {
            todo.add(new Todo(about, service, false));
            call();
        }
    }

    /** Sends the next pending request. */
    private void call() {
        Link on = link;
        if (on == null || calling || todo.isEmpty()) {
            return;
        }
        calling = true;
        Todo next = todo.iterator().next();
        todo.remove(next);
        String version = published.get(next.service());
        boolean wanted = subscribed.contains(next.service());
        on.call(
                process -> question(process.connections(), on.id(), next, version, wanted),
                (result, problem) -> answered(on, next, version, result, problem));
        int mine = ++calls;
        world.loop().after(CALL_MILLIS_MAX, () -> {
            if (calling && mine == calls) {
                broken(on);
                if (on.process().isStandingStill()) {
                    on.closedByClient();
                }
            }
        });
    }

    private CompletionStage<? extends @Nullable Object> question(
            ConnectionOperator node, ClientId id, Todo next, @Nullable String version, boolean wanted) {
        ServiceKey service = next.service();
        return switch (next.about()) {
            case PUBLICATION ->
                version == null
                        ? node.deregister(CoreFixture.CALLER, id, service)
                        : node.register(CoreFixture.CALLER, id, service, ReportedList.instance(ip, PORT, version));
            case SUBSCRIPTION ->
                wanted ? node.subscribe(id, service, selection()) : node.unsubscribe(id, service, selection());
            case QUERY -> CompletableFuture.completedFuture(node.query(id, service, selection()));
        };
    }

    private void answered(
            Link on, Todo operation, @Nullable String version, @Nullable Object result, @Nullable Throwable problem) {
        if (link != on) {
            return;
        }
        calling = false;
        if (problem != null) {
            broken(on);
            return;
        }
        if (operation.about() == About.PUBLICATION && version != null && published.containsKey(operation.service())) {
            world.checks().wanted(operation.service(), address());
        }
        boolean passedOver = operation.about() == About.SUBSCRIPTION && operation.again() && looksAtPushesOnly;
        if (result instanceof ServiceAnswer answer && !passedOver) {
            onList(on, operation.service(), ReportedList.of(answer));
        }
        call();
    }
}
