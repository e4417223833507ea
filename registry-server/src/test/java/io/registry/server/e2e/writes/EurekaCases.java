package io.registry.server.e2e.writes;

import java.util.List;
import java.util.stream.Stream;

/** Eureka's writes, under each of its prefixes. */
final class EurekaCases {

    private static final String REGISTRATION = """
            {"instance":{"instanceId":"$$","app":"$$","hostName":"127.0.8.1","port":{"$":%d}}}\
            """;
    private static final String UP = "\"status\":\"UP\"";
    private static final String OUT = "\"status\":\"OUT_OF_SERVICE\"";

    private EurekaCases() {}

    static void addTo(Cases cases) {
        cases.of("POST", paths(""))
                .on(
                        "absent",
                        t -> t.write(t.json(REGISTRATION.formatted(81)), "").adds(instance(t), UP))
                .on(
                        "at another address",
                        t -> registered(t)
                                .write(t.json(REGISTRATION.formatted(81)), "")
                                .adds(instance(t), "\"$\":81"));
        cases.of("PUT", paths("/{}"))
                .on("expired", t -> expired(t).write("").adds(instance(t), UP))
                .on("absent", t -> t.write("").isDeclined(instance(t)));
        cases.of("DELETE", paths("/{}"))
                .on("registered", t -> registered(t).write("").removes(instance(t), "$$"))
                .on("absent", t -> t.write("").isDeclined(instance(t)));
        cases.of("PUT", paths("/{}/status"))
                .on(
                        "registered",
                        t -> registered(t).write("value=OUT_OF_SERVICE").adds(instance(t), OUT))
                .on("absent", t -> t.write("value=OUT_OF_SERVICE").isDeclined(instance(t)));
        cases.of("DELETE", paths("/{}/status"))
                .on(
                        "overridden",
                        t -> registered(t)
                                .given("PUT", t.path() + "?value=OUT_OF_SERVICE")
                                .write("")
                                .removes(instance(t), OUT))
                .on("absent", t -> t.write("").isDeclined(instance(t)));
        cases.of("PUT", paths("/{}/metadata"))
                .on("registered", t -> registered(t).write("rack=b").adds(instance(t), "\"rack\":\"b\""))
                .on("absent", t -> t.write("rack=b").isDeclined(instance(t)));
    }

    private static List<String> paths(String belowApplication) {
        return Stream.of("/eureka", "/eureka/v2", "/eureka/ns/{}/{}")
                .map(prefix -> prefix + "/apps/{}" + belowApplication)
                .toList();
    }

    private static String application(Trial trial) {
        return trial.path().substring(0, trial.path().indexOf("/apps/")) + "/apps/$$";
    }

    private static String instance(Trial trial) {
        return application(trial) + "/$$";
    }

    private static Trial registered(Trial trial) {
        return trial.given(trial.json(REGISTRATION.formatted(80)), "POST", application(trial));
    }

    /** An override shortens the lease only until it has expired, so that it cannot expire again before the read. */
    private static Trial expired(Trial trial) {
        String scope = trial.path().startsWith("/eureka/ns/") ? "&namespaceId=$$&groupName=$$" : "";
        String override = "/v3/admin/ns/override?scope=service&serviceName=$$" + scope;
        registered(trial.given("PUT", override + "&metadata=preserved.heart.beat.timeout=1"))
                .await(instance(trial), "\"status\":\"DOWN\"");
        return trial.given("DELETE", override);
    }
}
