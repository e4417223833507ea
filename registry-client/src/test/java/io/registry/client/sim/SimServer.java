package io.registry.client.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.Network.HttpAnswer;
import io.registry.client.runtime.Network.HttpCall;
import io.registry.distro.sim.engine.SimLoop;
import io.registry.distro.sim.engine.SimProcess;
import io.registry.proto.codec.Answers;
import io.registry.proto.codec.ConfigBodies;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.PayloadDecoder;
import io.registry.proto.codec.PayloadTypes;
import io.registry.proto.codec.Pushes;
import io.registry.proto.codec.UnknownTypeException;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.json.InstanceJson;
import io.registry.proto.json.ServiceInfoJson;
import io.registry.proto.payload.AvoidanceRequest;
import io.registry.proto.payload.BatchInstanceRequest;
import io.registry.proto.payload.ClientRequest;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.InstanceRequest;
import io.registry.proto.payload.NamingFuzzyWatchRequest;
import io.registry.proto.payload.ServiceQueryRequest;
import io.registry.proto.payload.SubscribeServiceRequest;
import io.registry.proto.payload.WireInstance;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One server as clients see it: it answers, refuses, freezes, dies and comes back. */
final class SimServer {

    private static final int BEAT_UNKNOWN = 20_404;
    private static final int BEAT_TAKEN = 10_200;

    /** What is shorter may go unnoticed: clients ask no more often. */
    private static final long NOTICED_MILLIS = 3_000;

    private final SimLoop time;
    private final SimRegistry registry;
    private final SimAccess access;
    private final String host;
    private final SimConfigs configs;
    private final List<Session> sessions = new ArrayList<>();
    private final List<SimChannel> channels = new ArrayList<>();

    /** Keeps tasks in arrival order. The process alone reorders them when a pause is extended. */
    private final Queue<Runnable> backlog = new ArrayDeque<>();

    /** The reports of avoided providers that have arrived, also if the server has not announced that it takes them. */
    final List<AvoidanceRequest> reports = new ArrayList<>();

    boolean takesReports;

    private @Nullable SimProcess process;
    private int starts;
    private int connections;
    private int setups;
    private long distanceMillis;
    private boolean refusesSetups;
    private boolean cutOff;
    private long downUntilMillis;
    private long cutOffMillis;
    private long wellSinceMillis;

    SimServer(SimLoop time, SimRegistry registry, SimAccess access, String host) {
        this.time = time;
        this.registry = registry;
        this.access = access;
        this.host = host;
        this.configs = new SimConfigs(
                registry.configLog(),
                registry.make() == SimRegistry.Make.OURS,
                entry -> sessions.forEach(session -> session.show(entry)));
    }

    SimConfigs configs() {
        return configs;
    }

    String host() {
        return host;
    }

    /** Returns how many connections have been set up. */
    int setups() {
        return setups;
    }

    /** Returns the time that is added to each round trip over gRPC. */
    long distanceMillis() {
        return distanceMillis;
    }

    void distanceMillis(long value) {
        distanceMillis = value;
    }

    /** Passes server checks but ends each stream at its setup, as at the connection limit of an application. */
    void refuseSetups() {
        refusesSetups = true;
    }

    boolean isUp() {
        return process != null;
    }

    /** Returns whether it is up, reached, and has been so for a time. */
    boolean isWellFor(long millis) {
        return process != null && !cutOff && time.nowMillis() - wellSinceMillis >= millis;
    }

    boolean isCutOff() {
        return cutOff;
    }

    void start() {
        if (process == null && time.nowMillis() >= downUntilMillis) {
            process = new SimProcess(time);
            starts++;
            wellSinceMillis = time.nowMillis();
        }
    }

    /**
     * Ends the process at once.
     *
     * @param awayMillis how long it takes to come back at least
     * @param kept whether it has its data when it comes back
     */
    void kill(long awayMillis, boolean kept) {
        SimProcess now = process;
        if (now != null) {
            now.end();
            backlog.clear();
            process = null;
            downUntilMillis = time.nowMillis() + awayMillis;
            List.copyOf(sessions).forEach(session -> session.end(kept));
            List.copyOf(channels).forEach(SimChannel::broken);
        }
    }

    void standStill(long millis) {
        if (process != null) {
            process.pause(millis);
            if (millis > NOTICED_MILLIS) {
                wellSinceMillis = Math.max(wellSinceMillis, time.nowMillis() + millis);
            }
        }
    }

    void cutOff(boolean value) {
        if (value == cutOff) {
            return;
        }
        cutOff = value;
        if (value) {
            cutOffMillis = time.nowMillis();
        } else if (time.nowMillis() - cutOffMillis > NOTICED_MILLIS) {
            wellSinceMillis = Math.max(wellSinceMillis, time.nowMillis());
        }
        if (!value) {
            List.copyOf(channels).forEach(SimChannel::reconnected);
        }
    }

    /** Has it run and be reached. */
    void heal() {
        start();
        cutOff(false);
    }

    /** Ends all connections, as a balancer does. */
    void resetConnections() {
        List<Session> all = List.copyOf(sessions);
        turn(() -> {}, () -> all.forEach(session -> session.end(false)));
        List.copyOf(channels).forEach(SimChannel::broken);
    }

    void resetOldestConnection() {
        sessions.stream().findFirst().ifPresent(session -> {
            session.end(false);
            session.channel.broken();
        });
    }

    void opened(SimChannel channel) {
        channels.removeIf(SimChannel::isForgotten);
        channels.add(channel);
    }

    /** Does something as soon as the process runs, unless it does not. */
    void turn(Runnable refused, Runnable task) {
        SimProcess now = process;
        if (now == null) {
            refused.run();
        } else {
            backlog.add(task);
            now.turn(() -> backlog.remove().run());
        }
    }

    Session session(SimChannel channel) {
        Session session = new Session(channel, host + "-" + starts + "-" + ++connections);
        sessions.add(session);
        return session;
    }

    private Pushes pushes() {
        return new Pushes("", host, starts);
    }

    /** What the server knows of one connection. */
    final class Session {

        private final SimChannel channel;
        private final String id;
        private final Set<ServiceKey> subscribed = new TreeSet<>();
        private final Map<ConfigRequest.Entry, String> listened = new LinkedHashMap<>();
        private boolean registered;
        private boolean over;
        private int pushed;

        /** The services that the client's watch knows; null without a watch. Every pattern matches all services. */
        private @Nullable Set<String> watched;

        private Session(SimChannel channel, String id) {
            this.channel = channel;
            this.id = id;
        }

        void end(boolean kept) {
            if (!over) {
                over = true;
                sessions.remove(this);
                registry.leave(this, kept);
            }
        }

        void received(Envelope message) {
            if (message.type().equals("ConnectionSetupRequest") && !over) {
                if (refusesSetups) {
                    end(false);
                    channel.broken();
                    return;
                }
                registered = true;
                setups++;
                registry.join(this);
                channel.push(pushes().setupAck(
                                takesReports
                                        ? Map.of("fuzzyWatch", true, AvoidanceRequest.ABILITY, true)
                                        : Map.of("fuzzyWatch", true)));
            }
        }

        /** Pushes a service to its subscribers. */
        void show(ServiceKey service) {
            syncWatch();
            if (!over && subscribed.contains(service)) {
                byte[][] parts = parts(service, service.name());
                turn(
                        () -> {},
                        () -> channel.push(
                                registry.make() == SimRegistry.Make.OURS
                                        ? pushes().notifySubscriber(
                                                        Integer.toString(++pushed),
                                                        registry.referenceMillis(),
                                                        registry.isEmptyOnPurpose(service),
                                                        parts[0],
                                                        parts[1],
                                                        parts[2])
                                        : pushes().notifySubscriber(
                                                        Integer.toString(++pushed), parts[0], parts[1], parts[2])));
            }
        }

        /** Tells a listener that an entry has changed. */
        void show(ConfigRequest.Entry entry) {
            if (listened.containsKey(entry)) {
                turn(() -> {}, () -> channel.push(pushes().configChange(Integer.toString(++pushed), entry)));
            }
        }

        OutboundEnvelope answer(Envelope request) {
            ClientRequest payload;
            try {
                payload = PayloadTypes.configurationAnswer(request.type()) == null
                        ? PayloadDecoder.decode(request)
                        : ConfigBodies.decode(request);
            } catch (MalformedBodyException | UnknownTypeException e) {
                throw new IllegalStateException(e);
            }
            if (request.type().equals("ServerCheckRequest")) {
                return Answers.serverCheck(id, true);
            }
            if (!registered || over) {
                return Answers.unregistered();
            }
            if (request.type().equals("HealthCheckRequest")) {
                return Answers.healthCheck();
            }
            OutboundEnvelope refusal = access.refusal(payload, request.header("accessToken"));
            return refusal != null ? refusal : done(payload);
        }

        private OutboundEnvelope done(ClientRequest payload) {
            if (payload instanceof ConfigRequest request) {
                return configs.answer(request, listened);
            }
            if (payload instanceof InstanceRequest request) {
                ServiceKey service = new ServiceKey(request.namespace(), request.groupName(), request.serviceName());
                WireInstance instance = request.instance();
                boolean there = request.operation().equals(InstanceRequest.REGISTER);
                List<Instance> published = there && instance != null ? List.of(instance(instance)) : List.of();
                registry.publish(service, this, published, !there);
                return Answers.instance(request.operation());
            }
            if (payload instanceof BatchInstanceRequest request) {
                ServiceKey service = new ServiceKey(request.namespace(), request.groupName(), request.serviceName());
                List<Instance> all =
                        request.instances().stream().map(SimServer::instance).toList();
                registry.publish(service, this, all, all.isEmpty());
                return Answers.batchInstance(request.operation());
            }
            if (payload instanceof SubscribeServiceRequest request) {
                ServiceKey service = new ServiceKey(request.namespace(), request.groupName(), request.serviceName());
                if (request.subscribe()) {
                    subscribed.add(service);
                    time.after(registry.make().pushMillis, () -> show(service));
                } else {
                    subscribed.remove(service);
                }
                byte[][] parts = parts(service, service.name());
                return Answers.subscribeService(parts[0], parts[1], parts[2]);
            }
            if (payload instanceof ServiceQueryRequest request) {
                ServiceKey service = new ServiceKey(request.namespace(), request.groupName(), request.serviceName());
                byte[][] parts = parts(service, service.name());
                return Answers.queryService(parts[0], parts[1], parts[2]);
            }
            if (payload instanceof NamingFuzzyWatchRequest request) {
                boolean watching = request.watchType().equals(NamingFuzzyWatchRequest.WATCH);
                watched = watching ? new TreeSet<>(request.receivedGroupKeys()) : null;
                syncWatch();
                if (watching && request.initializing()) {
                    channel.push(pushes().fuzzyWatchSync(
                                    Integer.toString(++pushed),
                                    Pushes.SyncType.FINISH_FUZZY_WATCH_INIT_NOTIFY,
                                    request.groupKeyPattern(),
                                    List.of(),
                                    1,
                                    1));
                }
                return Answers.fuzzyWatch();
            }
            if (payload instanceof AvoidanceRequest request) {
                reports.add(request);
                return Answers.avoidance();
            }
            return Answers.noHandler();
        }

        private void syncWatch() {
            Set<String> known = watched;
            if (known != null && !over) {
                Set<String> present = new TreeSet<>(registry.names());
                watched = present;
                pushDifference(present, known, Pushes.ServiceChange.ADD_SERVICE);
                pushDifference(known, present, Pushes.ServiceChange.DELETE_SERVICE);
            }
        }

        private void pushDifference(Set<String> names, Set<String> except, Pushes.ServiceChange change) {
            for (String name : names) {
                if (!except.contains(name)) {
                    channel.push(pushes().fuzzyWatchChange(Integer.toString(++pushed), name, change));
                }
            }
        }
    }

    private byte[][] parts(ServiceKey service, String name) {
        byte[] hosts = ServiceInfoJson.joinHosts(registry.instances(service).stream()
                .map(instance -> InstanceJson.encode(instance, service))
                .toList());
        return new byte[][] {
            ServiceInfoJson.head(name, service.group(), "", 10_000),
            hosts,
            ServiceInfoJson.tail(registry.referenceMillis(), false)
        };
    }

    private static Instance instance(WireInstance wire) {
        return Instance.builder(wire.ip(), wire.port())
                .weight(wire.weight())
                .metadata(wire.metadata())
                .build();
    }

    /** Answers a call over HTTP. */
    HttpAnswer answer(HttpCall call) {
        URI uri = URI.create(call.url());
        Map<String, String> params = new LinkedHashMap<>(params(uri.getRawQuery()));
        params.putAll(params(call.form()));
        String path = uri.getPath();
        if (path.endsWith("/")) {
            return httpAnswer(405, "GET only");
        }
        if (path.endsWith("/login")) {
            String token = access.login();
            return token == null
                    ? httpAnswer(500, "later")
                    : httpAnswer(200, "{\"accessToken\":\"" + token + "\",\"tokenTtl\":" + access.tokenSeconds() + "}");
        }
        String denial = access.denial(call.bearer());
        if (denial != null) {
            return httpAnswer(403, denial);
        }
        int refused = access.httpRefusal();
        if (refused != 0) {
            return httpAnswer(refused, "refused");
        }
        String[] name = params.getOrDefault("serviceName", "").split(ServiceKey.SEPARATOR, 2);
        ServiceKey service = new ServiceKey(params.getOrDefault("namespaceId", ""), name[0], name[1]);
        if (path.endsWith("/list")) {
            byte[][] parts = parts(service, service.groupedName());
            return httpAnswer(
                    200, new String(parts[0], UTF_8) + new String(parts[1], UTF_8) + new String(parts[2], UTF_8));
        }
        String publisher = service + " " + params.get("ip") + ":" + params.get("port");
        if (call.method().equals("PUT")) {
            int code = registry.beat(service, publisher) ? BEAT_TAKEN : BEAT_UNKNOWN;
            return httpAnswer(200, "{\"code\":" + code + ",\"clientBeatInterval\":5000,\"lightBeatEnabled\":true}");
        }
        if (call.method().equals("POST")) {
            Instance instance = Instance.builder(
                            params.getOrDefault("ip", ""), Integer.parseInt(params.getOrDefault("port", "")))
                    .weight(Double.parseDouble(params.getOrDefault("weight", "")))
                    .build();
            registry.publish(service, publisher, List.of(instance), false);
            registry.beat(service, publisher);
        } else {
            registry.publish(service, publisher, List.of(), true);
        }
        return httpAnswer(200, "ok");
    }

    private HttpAnswer httpAnswer(int status, String body) {
        String name = registry.make() == SimRegistry.Make.OURS ? host + "-" + starts : "";
        return new HttpAnswer(status, name, body.getBytes(UTF_8));
    }

    private static Map<String, String> params(@Nullable String text) {
        Map<String, String> params = new LinkedHashMap<>();
        if (text != null && !text.isEmpty()) {
            for (String each : text.split("&", -1)) {
                String[] pair = each.split("=", 2);
                params.put(pair[0], URLDecoder.decode(pair[1], UTF_8));
            }
        }
        return params;
    }
}
