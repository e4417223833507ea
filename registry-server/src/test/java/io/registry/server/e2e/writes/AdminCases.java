package io.registry.server.e2e.writes;

import static io.registry.server.e2e.writes.ConfigCases.inBeta;
import static io.registry.server.e2e.writes.ConfigCases.published;
import static io.registry.server.e2e.writes.InstanceCases.SERVICE;
import static io.registry.server.e2e.writes.InstanceCases.ephemeral;

import io.registry.server.testkit.Http;
import java.util.List;
import java.util.function.Supplier;

/** The writes of namespaces, switches, import marks and accounts. */
final class AdminCases {

    private static final String V1_NAMESPACES = "/v1/console/namespaces";
    private static final List<String> NAMESPACES =
            List.of(V1_NAMESPACES, "/v2/console/namespace", "/v3/admin/core/namespace", "/v3/console/core/namespace");

    private static final String USER = "/v3/auth/user?username=$$&password=first";
    private static final String USERS = "/v3/auth/user/list?username=$$";
    private static final String ROLE = "role=$$&username=$$";
    private static final String ROLES = "/v3/auth/role/list?role=$$";
    private static final String DEFINE = "/v3/auth/role/definition?role=$$";
    private static final String DEFINED = "/v3/auth/role/definition/list?search=$$";

    private AdminCases() {}

    static void addTo(Cases cases) {
        namespaces(cases);
        switches(cases);
        reports(cases);
        users(cases);
        roles(cases);
        permissions(cases);
        tokens(cases);
    }

    private static void namespaces(Cases cases) {
        String create = "/v3/admin/core/namespace?namespaceId=$$&namespaceName=old";
        String list = "/v3/admin/core/namespace/list";
        String detail = "/v3/admin/core/namespace?namespaceId=";
        String named = "\"namespace\":\"$$\",\"namespaceShowName\":\"new\",\"namespaceDesc\":\"about\"";
        String rule = "/v3/admin/ns/traffic?warmUpSeconds=7&";
        String rules = "/v3/admin/ns/traffic/list?namespaceId=$$";
        String creation = "namespaceId=$$&namespaceName=new&namespaceDesc=about";
        cases.of("POST", NAMESPACES)
                .on("absent", t -> t.write(creation).adds(list, named))
                .on("implied", t -> published(t).write(creation).adds(list, named))
                .on("created", t -> t.given("POST", create).write(creation).isDeclined(detail + "$$"));
        cases.of("PUT", NAMESPACES)
                .on("created", t -> rename(t.given("POST", create), "$$").adds(list, named))
                .on("implied by an entry", t -> rename(published(t), "$$").adds(list, named))
                .on("implied by a gray release", t -> rename(inBeta(t), "$$").adds(list, named))
                .on("implied by an instance", t -> rename(ephemeral(t), "$$").adds(list, named))
                .on(
                        "implied by a service",
                        t -> rename(t.given("POST", "/v3/admin/ns/service?" + SERVICE), "$$")
                                .adds(list, named))
                .on(
                        "implied by a rule",
                        t -> rename(t.given("PUT", rule + SERVICE), "$$").adds(list, named))
                .on("absent", t -> rename(t, "$$").isDeclined(detail + "$$"))
                .on("the default", t -> rename(t, "public").isDeclined(detail + "public"));
        cases.of("DELETE", NAMESPACES)
                .on(
                        "created",
                        t -> t.given("POST", create).write("namespaceId=$$").removes(list, "$$"))
                .on(
                        "implied by an entry",
                        t -> published(t).write("namespaceId=$$").isDeclined(ConfigCases.ENTRY))
                .on(
                        "implied by rules",
                        t -> t.given("PUT", rule + SERVICE)
                                .given("PUT", rule + "namespaceId=$$")
                                .write("namespaceId=$$")
                                .isDeclined(rules))
                .on("absent", t -> t.write("namespaceId=$$").leaves(detail + "$$"));
    }

    private static Trial.Write rename(Trial trial, String id) {
        String names = trial.path().equals(V1_NAMESPACES)
                ? "namespaceShowName=new&namespace="
                : "namespaceName=new&namespaceId=";
        return trial.write("namespaceDesc=about&" + names + id);
    }

    private static void switches(Cases cases) {
        Cases.Group routes = cases.of(
                "PUT",
                "/v1/ns/operator/switches",
                "/v1/ns/ops/switches",
                "/v2/ns/operator/switches",
                "/v2/ns/ops/switches",
                "/v3/admin/ns/ops/switches");
        String v1 = "/v1/ns/operator/switches";
        String v3 = "/v3/admin/ns/ops/switches";
        routes.on("pushEnabled", t -> toggle(t, v1, "pushEnabled", "false"))
                .on("healthCheckEnabled", t -> toggle(t, v1, "healthCheckEnabled", "false"))
                .on("distroEnabled", t -> toggle(t, v1, "distroEnabled", "false"))
                .on("checkTimes", t -> toggle(t, v1, "checkTimes", "7"))
                .on("defaultPushCacheMillis", t -> toggle(t, v1, "defaultPushCacheMillis", "70000"))
                .on("pushCSharpVersion", t -> toggle(t, v1, "pushCSharpVersion", "7.0.0"))
                .on("pushVersionOfGo", t -> toggle(t, v3, "pushVersionOfGo", "7.0.0"))
                .on("unknown, as in Nacos", t -> t.write("entry=$$&value=1").leaves(v1));
    }

    /** Sets a switch by the name under which it is read, and sets it back. */
    private static void toggle(Trial trial, String read, String name, String value) {
        Supplier<String> shown = () -> trial.find(read, "\"" + name + "\":\"?([\\w.]+)");
        String before = shown.get();
        trial.write("entry=" + name + "&value=" + value).adds(shown, value);
        trial.write("entry=" + name + "&value=" + before).adds(() -> "=" + shown.get(), "=" + before);
    }

    private static void reports(Cases cases) {
        String marks = "/v3/admin/core/import/marks";
        String mark = "{\"marks\":[{\"item\":\"$$\",\"remote\":\"nacos\",\"fingerprint\":\"f\"}]}";
        cases.of("PUT", marks).on("absent", t -> t.write(t.json(mark), "").adds(marks, "$$"));
        cases.of("DELETE", marks)
                .on("set", t -> t.given(t.json(mark), "PUT", marks).write("").removes(marks, "$$"));
        String report = "/v3/admin/core/access/report";
        cases.of("DELETE", report)
                .on(
                        "with a line",
                        t -> t.given(t.server().http().anonymous(), "POST", "/v1/ns/instance?" + InstanceCases.ADDRESS)
                                .write("")
                                .removes(report, "$$"));
    }

    private static void users(Cases cases) {
        List<String> paths = List.of("/v1/auth/users", "/v3/auth/user");
        cases.of("POST", paths)
                .on("absent", t -> t.write("username=$$&password=second").adds(login(t), "accessToken"))
                .on(
                        "created",
                        t -> t.given("POST", USER)
                                .write("username=$$&password=second")
                                .isDeclined(USERS));
        cases.of("PUT", paths)
                .on(
                        "created",
                        t -> t.given("POST", USER)
                                .write("username=$$&newPassword=second")
                                .adds(login(t), "accessToken"))
                .on("absent", t -> t.write("username=$$&newPassword=second").isDeclined(USERS));
        cases.of("DELETE", paths)
                .on("created", t -> t.given("POST", USER).write("username=$$").removes(USERS, "$$"))
                .on("absent", t -> t.write("username=$$").leaves(USERS));
        String hashes = "/v3/auth/user/hash/list?pageSize=500";
        cases.of("POST", "/v3/auth/user/hash")
                .on(
                        "absent",
                        t -> t.write("username=$$&passwordHash=" + hash(t)).adds(login(t), "accessToken"))
                .on(
                        "created",
                        t -> t.given("POST", USER)
                                .write("username=$$&passwordHash=" + hash(t))
                                .isDeclined(hashes))
                .on(
                        "to overwrite",
                        t -> t.given("POST", USER)
                                .write("username=$$&overwrite=true&passwordHash=" + hash(t))
                                .adds(login(t), "accessToken"));
        cases.of("POST", "/v3/auth/account")
                .on(
                        "absent",
                        t -> t.write("source=ldap&username=$$").adds("/v3/auth/account/list?search=$$", "ldap/$$"));
    }

    /** Tries the password {@code second}. */
    private static Supplier<String> login(Trial trial) {
        Http form = trial.server().http().anonymous().form("username", trial.named("$$"), "password", "second");
        return () -> form.post("/v3/auth/user/login").body();
    }

    /** Returns a hash of the password {@code second}. */
    private static String hash(Trial trial) {
        return trial.given("POST", "/v3/auth/user?username=$$-model&password=second")
                .find(
                        "/v3/auth/user/hash/list?pageSize=500",
                        trial.named("$$-model") + "\",\"passwordHash\":\"([^\"]+)");
    }

    /** An implied role is one that only its user has made. */
    private static Trial bound(Trial trial) {
        return trial.given("POST", USER).given("POST", "/v3/auth/role?" + ROLE);
    }

    private static void roles(Cases cases) {
        List<String> paths = List.of("/v1/auth/roles", "/v3/auth/role");
        cases.of("POST", paths)
                .on("absent", t -> t.given("POST", USER).write(ROLE).adds(ROLES, "$$"))
                .on("for an absent user", t -> t.write(ROLE).isDeclined(ROLES));
        cases.of("DELETE", paths)
                .on("given", t -> bound(t).write(ROLE).removes(ROLES, "$$"))
                .on("absent", t -> t.write(ROLE).leaves(ROLES))
                .on("not given", t -> t.given("POST", USER).write(ROLE).leaves(ROLES))
                .on("mistyped", t -> bound(t).write("role=$$x&username=$$").isDeclined(ROLES));
        cases.of("POST", "/v3/auth/role/definition")
                .on("absent", t -> t.write("role=$$").adds(DEFINED, "$$"))
                .on("implied", t -> bound(t).write("role=$$").adds(DEFINED, "\"outlivesUsers\":true"));
        cases.of("DELETE", "/v3/auth/role/definition")
                .on("defined", t -> t.given("POST", DEFINE).write("role=$$").removes(DEFINED, "$$"))
                .on("implied", t -> bound(t).write("role=$$").removes(ROLES, "$$"))
                .on("absent", t -> t.write("role=$$").isDeclined(DEFINED));
    }

    private static void permissions(Cases cases) {
        List<String> paths = List.of("/v1/auth/permissions", "/v3/auth/permission");
        String permission = "role=$$&resource=shop:*:*&action=";
        String grant = "/v3/auth/permission?" + permission + "rw";
        String list = "/v3/auth/permission/list?role=$$";
        cases.of("POST", paths)
                .on(
                        "of a defined role",
                        t -> t.given("POST", DEFINE).write(permission + "rw").adds(list, "shop:*:*"))
                .on("of an implied role", t -> bound(t).write(permission + "rw").adds(list, "shop:*:*"))
                .on(
                        "that can match nothing",
                        t -> bound(t).write("role=$$&resource=shop:G:configs/a&action=r")
                                .isDeclined(list))
                .on("of an absent role", t -> t.write(permission + "rw").isDeclined(list));
        cases.of("DELETE", paths)
                .on(
                        "granted",
                        t -> bound(t).given("POST", grant)
                                .write(permission + "rw")
                                .removes(list, "shop:*:*"))
                .on(
                        "a part of one",
                        t -> bound(t).given("POST", grant)
                                .write(permission + "w")
                                .isDeclined(list))
                .on("absent", t -> t.write(permission + "rw").leaves(list));
    }

    private static void tokens(Cases cases) {
        String token = "username=$$&name=deploy";
        String list = "/v3/auth/token/list?username=$$";
        cases.of("POST", "/v3/auth/token")
                .on("absent", t -> t.given("POST", USER).write(token).adds(list, "deploy"))
                .on("of an absent user", t -> t.write(token).isDeclined(list));
        cases.of("DELETE", "/v3/auth/token")
                .on(
                        "created",
                        t -> t.given("POST", USER)
                                .given("POST", "/v3/auth/token?" + token)
                                .write(token)
                                .removes(list, "deploy"))
                .on("absent", t -> t.given("POST", USER).write(token).isDeclined(list));
        cases.of("POST", "/v3/auth/key")
                .on(
                        "the first",
                        t -> t.write("").adds(() -> t.get("/v3/auth/key").data().size() + " keys", "2 keys"));
    }
}
