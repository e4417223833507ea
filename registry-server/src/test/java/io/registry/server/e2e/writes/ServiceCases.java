package io.registry.server.e2e.writes;

import static io.registry.server.e2e.writes.InstanceCases.ADDRESS;
import static io.registry.server.e2e.writes.InstanceCases.SERVICE;
import static io.registry.server.e2e.writes.InstanceCases.ephemeral;

import java.util.List;

/** The writes of services, clusters, zones and traffic rules. An implied service is one that only its instances made. */
final class ServiceCases {

    /** Ends where the checker follows. */
    static final String CHECK = "&clusterName=DEFAULT&checkPort=81&useInstancePort4Check=false&healthChecker=";

    private static final String CREATE = "/v3/admin/ns/service?" + SERVICE;
    private static final String DETAIL = CREATE + "&withEmptyClusters=true";
    private static final String SETTINGS = SERVICE + "&protectThreshold=0.5&metadata=team=blue"
            + "&selector={\"type\":\"label\",\"expression\":\"CONSUMER.label.a = PROVIDER.label.a\"}";
    private static final String[] SET = {"\"protectThreshold\":0.5", "\"team\":\"blue\"", "PROVIDER.label.a"};
    private static final String RULE = "/v3/admin/ns/traffic";
    private static final String RULES = RULE + "/list?namespaceId=$$";

    private static final String OF_EPHEMERAL = "/v3/admin/ns/check";
    private static final String CHECKS = OF_EPHEMERAL + "/list?namespaceId=$$";

    private ServiceCases() {}

    static void addTo(Cases cases) {
        services(cases);
        checks(cases);
        clusters(cases);
        zones(cases);
        rules(cases);
    }

    private static void services(Cases cases) {
        List<String> paths =
                List.of("/v1/ns/service", "/v2/ns/service", "/v3/admin/ns/service", "/v3/console/ns/service");
        String exists = "\"serviceName\":\"s\"";
        String override = "/v3/admin/ns/override?scope=service&weight=2&" + SERVICE;
        cases.of("POST", paths)
                .on("absent", t -> t.write(SETTINGS).adds(DETAIL, SET))
                .on("created", t -> t.given("POST", CREATE).write(SETTINGS).isDeclined(DETAIL))
                .on("implied", t -> ephemeral(t).write(SETTINGS).isDeclined(DETAIL));
        cases.of("PUT", paths)
                .on("created", t -> t.given("POST", CREATE).write(SETTINGS).adds(DETAIL, SET))
                .on("implied", t -> ephemeral(t).write(SETTINGS).adds(DETAIL, SET))
                .on("implied and emptied", t -> emptied(t).write(SETTINGS).adds(DETAIL, SET))
                .on("absent", t -> t.write(SETTINGS).isDeclined(DETAIL));
        cases.of("DELETE", paths)
                .on("created", t -> t.given("POST", CREATE).write(SERVICE).removes(DETAIL, exists))
                .on("implied", t -> ephemeral(t).write(SERVICE).isDeclined(DETAIL))
                .on("implied and emptied", t -> emptied(t).write(SERVICE).removes(DETAIL, exists))
                .on(
                        "implied, with a rule",
                        t -> emptied(t)
                                .given("PUT", RULE + "?" + SERVICE)
                                .write(SERVICE)
                                .removes(RULES, exists))
                .on(
                        "implied, with a check",
                        t -> emptied(t)
                                .given("PUT", OF_EPHEMERAL + "?type=NONE&" + SERVICE)
                                .write(SERVICE)
                                .removes(CHECKS, exists))
                .on(
                        "implied, with an override",
                        t -> emptied(t)
                                .given("PUT", override)
                                .write(SERVICE)
                                .removes("/v3/admin/ns/override/list?" + SERVICE, exists))
                .on("absent", t -> t.write(SERVICE).isDeclined(DETAIL));
    }

    private static Trial emptied(Trial trial) {
        return ephemeral(trial).given("DELETE", "/v1/ns/instance?" + ADDRESS);
    }

    private static void clusters(Cases cases) {
        String check = SERVICE + "&metadata=site=north" + CHECK + "{\"type\":\"HTTP\",\"path\":\"/ready\"}";
        String[] set = {"\"healthyCheckPort\":81", "\"path\":\"/ready\"", "\"site\":\"north\""};
        cases.of("PUT", "/v1/ns/cluster", "/v3/admin/ns/cluster", "/v3/console/ns/service/cluster")
                .on("absent", t -> t.given("POST", CREATE).write(check).adds(DETAIL, set))
                .on("implied", t -> ephemeral(t).write(check).adds(DETAIL, set))
                .on("of an absent service", t -> t.write(check).isDeclined(DETAIL));
    }

    private static void zones(Cases cases) {
        String path = "/v3/admin/ns/zone";
        String zones = path + "/list";
        cases.of("PUT", path)
                .on("absent", t -> t.write("name=$$&networks=127.1.0.0/16").adds(zones, "$$", "127.1.0.0/16"))
                .on(
                        "created",
                        t -> t.given("PUT", path + "?name=$$&networks=127.2.0.0/16")
                                .write("name=$$&networks=127.3.0.0/16")
                                .adds(zones, "127.3.0.0/16"));
        cases.of("DELETE", path)
                .on(
                        "created",
                        t -> t.given("PUT", path + "?name=$$&networks=127.4.0.0/16")
                                .write("name=$$")
                                .removes(zones, "$$"))
                .on("absent", t -> t.write("name=$$").isDeclined(zones));
    }

    private static void rules(Cases cases) {
        String shown = "\"warmUpSeconds\":7";
        for (String scope : List.of(SERVICE, "namespaceId=$$")) {
            String rule = scope + "&warmUpSeconds=7";
            cases.of("PUT", RULE).on(scope, t -> t.write(rule).adds(RULE + "?" + SERVICE, shown));
            cases.of("DELETE", RULE)
                    .on(
                            scope,
                            t -> t.given("PUT", RULE + "?" + rule).write(scope).removes(RULES, shown))
                    .on("absent, " + scope, t -> t.write(scope).isDeclined(RULES));
        }
        cases.of("DELETE", RULE)
                .on(
                        "implied by the default",
                        t -> t.given("PUT", RULE + "?namespaceId=$$")
                                .write(SERVICE)
                                .isDeclined(RULES));
    }

    private static void checks(Cases cases) {
        for (String scope : List.of(SERVICE, "namespaceId=$$")) {
            String check = scope + "&type=HTTP&path=/ready";
            cases.of("PUT", OF_EPHEMERAL).on(scope, t -> t.write(check).adds(OF_EPHEMERAL + "?" + SERVICE, "/ready"));
            cases.of("DELETE", OF_EPHEMERAL)
                    .on(
                            scope,
                            t -> t.given("PUT", OF_EPHEMERAL + "?" + check)
                                    .write(scope)
                                    .removes(CHECKS, "/ready"))
                    .on("absent, " + scope, t -> t.write(scope).isDeclined(CHECKS));
        }
    }
}
