package io.registry.server.e2e.writes;

import io.registry.server.testkit.NamingClient;
import java.util.List;
import java.util.stream.IntStream;

/** The writes of instances, and of what operators set on top of them. Their namespace is never created. */
final class InstanceCases {

    static final String SERVICE = "namespaceId=$$&serviceName=DEFAULT_GROUP@@s";
    static final String ADDRESS = SERVICE + "&ip=127.0.8.1&port=80";
    static final String LIST = "/v3/admin/ns/instance/list?" + SERVICE;

    private static final String LISTED = "\"ip\":\"127.0.8.1\"";
    private static final String LONG_LIVED = "preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000";
    private static final String OTHER = SERVICE + "&ip=127.0.8.2&port=80";
    private static final String SETTINGS = "&weight=7&enabled=false&metadata=rack=b";
    private static final String[] SET = {"\"weight\":7.0", "\"enabled\":false", "\"rack\":\"b\""};
    private static final String CONSOLE = "/v3/console/ns/instance";
    private static final List<String> REGISTRATIONS =
            List.of("/v1/ns/instance", "/v2/ns/instance", "/v3/client/ns/instance", "/v3/admin/ns/instance");

    private InstanceCases() {}

    static void addTo(Cases cases) {
        registrations(cases);
        deregistrations(cases);
        updates(cases.of("PUT", "/v1/ns/instance", "/v2/ns/instance", "/v3/admin/ns/instance", CONSOLE));
        updates(cases.of("PUT", "/v3/admin/ns/instance/partial"));
        updates(cases.of("PATCH", "/v1/ns/instance", "/v2/ns/instance"));
        metadata(cases);
        health(cases);
        overrides(cases);
        drains(cases);
        holds(cases);
    }

    static Trial ephemeral(Trial trial) {
        return trial.given("POST", "/v1/ns/instance?" + ADDRESS + "&metadata=rack=a," + LONG_LIVED);
    }

    /** No health check changes it between two reads. */
    private static Trial persistent(Trial trial) {
        return unchecked(trial.given("POST", "/v3/admin/ns/service?" + SERVICE))
                .given("POST", "/v1/ns/instance?" + ADDRESS + "&ephemeral=false");
    }

    private static Trial unchecked(Trial trial) {
        return trial.given("PUT", "/v3/admin/ns/cluster?" + SERVICE + ServiceCases.CHECK + "{\"type\":\"NONE\"}");
    }

    private static void connected(Trial trial, Runnable steps) {
        try (NamingClient client = connect(trial)) {
            client.register("s", "127.0.8.1", 80);
            steps.run();
        }
    }

    private static NamingClient connect(Trial trial) {
        return NamingClient.on(trial.server().port())
                .namespace(trial.named("$$"))
                .group("DEFAULT_GROUP");
    }

    private static void registrations(Cases cases) {
        cases.of("POST", REGISTRATIONS)
                .on("absent", t -> t.write(ADDRESS + SETTINGS).adds(LIST, SET))
                .on(
                        "absent, as persistent",
                        t -> t.write(ADDRESS + "&ephemeral=false").adds(LIST, LISTED))
                .on("ephemeral", t -> ephemeral(t).write(ADDRESS + SETTINGS).adds(LIST, SET))
                .on(
                        "persistent",
                        t -> persistent(t)
                                .write(ADDRESS + SETTINGS + "&ephemeral=false")
                                .adds(LIST, SET))
                .on(
                        "of a connection",
                        t -> connected(t, () -> t.write(ADDRESS + SETTINGS).adds(LIST, SET)))
                .on(
                        "just deregistered",
                        t -> ephemeral(t)
                                .given("DELETE", "/v1/ns/instance?" + ADDRESS)
                                .write(ADDRESS)
                                .adds(LIST, LISTED))
                .on("of the other kind", t -> persistent(t).write(OTHER).isDeclined(LIST));
        cases.of("POST", "/v3/client/ns/instance")
                .on(
                        "absent, in a heartbeat",
                        t -> t.write(ADDRESS + "&heartBeat=true").isDeclined(LIST));
        cases.of("PUT", "/v1/ns/instance/beat", "/v2/ns/instance/beat")
                .on(
                        "unhealthy",
                        t -> t.given("POST", "/v1/ns/instance?" + ADDRESS + "&healthy=false")
                                .write(ADDRESS)
                                .adds(LIST, "\"healthy\":true"))
                .on("absent", t -> t.write(ADDRESS).isDeclined(LIST))
                .on(
                        "absent, with its data",
                        t -> t.write(ADDRESS + "&beat={\"ip\":\"127.0.8.1\",\"port\":80}")
                                .adds(LIST, LISTED));
    }

    private static void deregistrations(Cases cases) {
        cases.of("DELETE", REGISTRATIONS)
                .on("ephemeral", t -> ephemeral(t).write(ADDRESS).removes(LIST, LISTED))
                .on("persistent", t -> persistent(t).write(ADDRESS).removes(LIST, LISTED))
                .on(
                        "of the other kind",
                        t -> persistent(t).write(ADDRESS + "&ephemeral=true").isDeclined(LIST))
                .on("absent", t -> ephemeral(t).write(OTHER).leaves(LIST))
                .on(
                        "of a connection, as in Nacos",
                        t -> connected(t, () -> t.write(ADDRESS).leaves(LIST)));
        cases.of("DELETE", CONSOLE)
                .on("persistent", t -> persistent(t).write(ADDRESS).removes(LIST, LISTED))
                .on(
                        "named as persistent",
                        t -> persistent(t).write(ADDRESS + "&ephemeral=false").removes(LIST, LISTED))
                .on(
                        "named as ephemeral",
                        t -> ephemeral(t).write(ADDRESS + "&ephemeral=true").isDeclined(LIST))
                .on("ephemeral", t -> ephemeral(t).write(ADDRESS).isDeclined(LIST))
                .on("of a connection", t -> connected(t, () -> t.write(ADDRESS).isDeclined(LIST)))
                .on("absent", t -> persistent(t).write(OTHER).leaves(LIST));
    }

    private static void updates(Cases.Group routes) {
        routes.on("ephemeral", t -> ephemeral(t).write(ADDRESS + SETTINGS).adds(LIST, SET))
                .on("persistent", t -> persistent(t).write(ADDRESS + SETTINGS).adds(LIST, SET))
                .on(
                        "of a connection",
                        t -> connected(t, () -> t.write(ADDRESS + SETTINGS).adds(LIST, SET)))
                .on(
                        "under a wider override",
                        t -> ephemeral(t)
                                .given("PUT", "/v3/admin/ns/override?scope=address&" + ADDRESS + SETTINGS)
                                .write(ADDRESS + "&weight=1&enabled=true&metadata=rack=a")
                                .removes(LIST, SET))
                .on("absent", t -> ephemeral(t).write(OTHER + SETTINGS).isDeclined(LIST))
                .on("of an absent service", t -> t.write(ADDRESS + SETTINGS).isDeclined(LIST));
    }

    private static void metadata(Cases cases) {
        List<String> paths = List.of(
                "/v1/ns/instance/metadata/batch",
                "/v2/ns/instance/metadata/batch",
                "/v3/admin/ns/instance/metadata/batch");
        String change = SERVICE + "&metadata=shelf=b";
        String shown = "\"shelf\":\"b\"";
        cases.of("PUT", paths)
                .on("ephemeral", t -> ephemeral(t).write(change).adds(LIST, shown))
                .on("persistent", t -> persistent(t).write(change).adds(LIST, shown))
                .on("absent", t -> t.write(change).isDeclined(LIST));
        cases.of("DELETE", paths)
                .on(
                        "a key of an update",
                        t -> ephemeral(t)
                                .given("PUT", t.path() + "?" + change)
                                .write(change)
                                .removes(LIST, shown))
                .on(
                        "a registered key, as in Nacos",
                        t -> ephemeral(t).write(SERVICE + "&metadata=rack=a").leaves(LIST))
                .on("absent", t -> t.write(change).isDeclined(LIST));
    }

    private static void health(Cases cases) {
        String down = "&healthy=false";
        cases.of(
                        "PUT",
                        "/v1/ns/health",
                        "/v1/ns/health/instance",
                        "/v2/ns/health",
                        "/v2/ns/health/instance",
                        "/v3/admin/ns/health/instance")
                .on("persistent", t -> persistent(t).write(ADDRESS + down).adds(LIST, "\"healthy\":false"))
                .on("absent", t -> persistent(t).write(OTHER + down).isDeclined(LIST))
                .on(
                        "ephemeral, as in Nacos",
                        t -> unchecked(ephemeral(t)).write(ADDRESS + down).leaves(LIST));
    }

    private static void overrides(Cases cases) {
        String path = "/v3/admin/ns/override";
        String overrides = path + "/list?" + SERVICE;
        for (String target :
                List.of("scope=incarnation&" + ADDRESS, "scope=address&" + ADDRESS, "scope=service&" + SERVICE)) {
            cases.of("PUT", path)
                    .on(target, t -> ephemeral(t).write(target + SETTINGS).adds(LIST, SET));
            cases.of("DELETE", path)
                    .on(
                            target,
                            t -> ephemeral(t)
                                    .given("PUT", path + "?" + target + SETTINGS)
                                    .write(target)
                                    .removes(LIST, SET))
                    .on("absent, " + target, t -> t.write(target).isDeclined(overrides));
        }
        cases.of("PUT", path)
                .on(
                        "of an absent service",
                        t -> t.write("scope=address&" + ADDRESS + SETTINGS).adds(overrides, SET))
                .on(
                        "of an absent instance",
                        t -> t.write("scope=incarnation&" + ADDRESS + SETTINGS).isDeclined(overrides));
    }

    private static void drains(Cases cases) {
        String path = "/v3/admin/ns/drain";
        String drains = path + "/list";
        String register = "/v1/ns/instance?" + SERVICE + "&ip=$$&port=80&metadata=zone=$$";
        for (String target : List.of("ip=$$", "ip=$$&port=80", "zone=$$")) {
            cases.of("PUT", path)
                    .on(target, t -> t.given("POST", register).write(target).adds(LIST, "\"enabled\":false"))
                    .on("without instances, " + target, t -> t.write(target).adds(drains, "$$"));
            cases.of("DELETE", path)
                    .on(
                            target,
                            t -> t.given("POST", register)
                                    .given("PUT", path + "?" + target)
                                    .write(target)
                                    .removes(LIST, "\"enabled\":false"))
                    .on("absent, " + target, t -> t.write(target).isDeclined(drains));
        }
        cases.of("PUT", path)
                .on("of an absent client", t -> t.write("clientId=$$").isDeclined(drains));
    }

    private static void holds(Cases cases) {
        cases.of("DELETE", "/v3/admin/ns/hold", "/v3/admin/ns/hold/everywhere")
                .on("held", t -> held(t).write(SERVICE).removes(LIST, LISTED))
                .on("not held", t -> ephemeral(t).write(SERVICE).leaves(LIST));
        cases.of("DELETE", REGISTRATIONS).on("held", t -> held(t).write(ADDRESS).removes(LIST, "\"port\":80,"));
    }

    private static Trial held(Trial trial) {
        try (NamingClient client = connect(trial)) {
            client.batch(
                    "s",
                    IntStream.range(80, 84)
                            .mapToObj(port -> NamingClient.instance("127.0.8.1", port))
                            .toList());
        }
        trial.await("/v3/admin/ns/hold/list?" + SERVICE, "\"held\":4");
        return trial;
    }
}
