package io.registry.server.e2e.writes;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.Http;
import java.time.Duration;
import java.util.List;

/** The writes of entries, gray releases and history. An implied entry is one that has only a gray release. */
final class ConfigCases {

    static final String KEY = "namespaceId=$$&groupName=G&dataId=a";
    static final String ENTRY = "/v3/admin/cs/config?" + KEY;

    private static final String GRAY = "/v3/admin/cs/config/gray?" + KEY;
    private static final String VERSIONS = "/v3/admin/cs/history/list?pageNo=1&pageSize=10&" + KEY;
    private static final String COPY = "/v3/admin/cs/config?namespaceId=$$-copy&groupName=G&dataId=a";
    private static final String FIRST = "\"content\":\"first\"";
    private static final String SECOND = "\"content\":\"second\"";
    private static final String TRIED = "\"content\":\"tried\"";
    private static final String ID = "\"id\":\"?(\\d+)";
    private static final List<String> ENTRIES =
            List.of("/v1/cs/configs", "/v2/cs/config", "/v3/admin/cs/config", "/v3/console/cs/config");

    private ConfigCases() {}

    static void addTo(Cases cases) {
        publications(cases);
        removals(cases);
        copies(cases);
        grayReleases(cases);
        history(cases);
    }

    static Trial published(Trial trial) {
        return trial.given("POST", ENTRY + "&content=first");
    }

    static Trial inBeta(Trial trial) {
        return trial.given("POST", ENTRY + "&content=tried&betaIps=127.0.8.1");
    }

    private static void publications(Cases cases) {
        String labels = KEY + "&desc=about&configTags=blue";
        String all = labels + "&content=second&type=properties&appName=shop";
        String[] labelled = {"\"desc\":\"about\"", "\"configTags\":\"blue\""};
        String[] set = {SECOND, "\"type\":\"properties\"", "\"appName\":\"shop\"", labelled[0], labelled[1]};
        cases.of("POST", ENTRIES)
                .on("absent", t -> t.write(all).adds(ENTRY, set))
                .on("published", t -> published(t).write(all).adds(ENTRY, set))
                .on(
                        "with the same text",
                        t -> published(t).write(labels + "&content=first").adds(ENTRY, labelled))
                .on("implied", t -> inBeta(t).write(all).adds(ENTRY, set))
                .on(
                        "absent, as a beta",
                        t -> t.write(KEY + "&content=tried&betaIps=127.0.8.1").adds(GRAY, TRIED))
                .on("absent, with a tag", t -> t.write(all + "&tag=blue").adds(ENTRY + "&tag=blue", set));
        String creation = """
                {"entries":[{"groupName":"G","dataId":"a","expectedMd5":"","content":"second","type":"properties",
                "appName":"shop","desc":"about","configTags":"blue"}]}""";
        cases.of("POST", "/v3/admin/cs/config/changes")
                .on("absent", t -> t.write(t.json(creation), "namespaceId=$$").adds(ENTRY, set))
                .on(
                        "published",
                        t -> published(t)
                                .write(t.json(creation), "namespaceId=$$")
                                .isDeclined(ENTRY));
        cases.of("POST", "/v3/admin/cs/history/undo")
                .on("created by the set", t -> {
                    t.given(t.json(creation), "POST", "/v3/admin/cs/config/changes?namespaceId=$$");
                    String id = t.find(VERSIONS, "\"changeSetId\":\"(\\w+)");
                    t.write("namespaceId=$$&id=" + id).removes(ENTRY, set[0]);
                })
                .on("absent", t -> t.write("namespaceId=$$&id=0123456789abcdef").isDeclined(ENTRY));
        cases.of("PUT", "/v3/admin/cs/config/metadata")
                .on("published", t -> published(t).write(labels).adds(ENTRY, labelled))
                .on("implied", t -> inBeta(t).write(labels).isDeclined(GRAY))
                .on("absent", t -> t.write(labels).isDeclined(ENTRY));
    }

    private static void removals(Cases cases) {
        cases.of("DELETE", ENTRIES)
                .on("published", t -> published(t).write(KEY).removes(ENTRY, FIRST))
                .on("implied", t -> inBeta(t).write(KEY).removes(GRAY, TRIED))
                .on(
                        "a beta",
                        t -> inBeta(published(t)).write(KEY + "&beta=true").removes(GRAY, TRIED))
                .on(
                        "a tag",
                        t -> t.given("POST", ENTRY + "&content=tried&tag=blue")
                                .write(KEY + "&tag=blue")
                                .removes(GRAY, TRIED))
                .on("absent", t -> t.write(KEY).leaves(ENTRY));
        cases.of("DELETE", "/v1/cs/configs", "/v3/admin/cs/config/batch", "/v3/console/cs/config/batchDelete")
                .on(
                        "by id",
                        t -> published(t)
                                .write("delType=ids&ids=" + t.find(ENTRY, ID))
                                .removes(ENTRY, FIRST))
                .on(
                        "by an unknown id",
                        t -> published(t).write("delType=ids&ids=1").leaves(ENTRY));
    }

    private static void copies(Cases cases) {
        String target = "namespaceId=$$-copy";
        String occupied = COPY + "&content=second";
        cases.of("POST", "/v1/cs/configs", "/v3/admin/cs/config/clone", "/v3/console/cs/config/clone")
                .on(
                        "an absent copy",
                        t -> t.write(cloning(t), "clone=true&" + target).adds(COPY, FIRST))
                .on(
                        "a copy in the way",
                        t -> t.given("POST", occupied)
                                .write(cloning(t), "clone=true&" + target)
                                .isDeclined(COPY))
                .on(
                        "a copy to replace",
                        t -> t.given("POST", occupied)
                                .write(cloning(t), "clone=true&policy=OVERWRITE&" + target)
                                .adds(COPY, FIRST));
        cases.of("POST", "/v1/cs/configs", "/v3/admin/cs/config/import", "/v3/console/cs/config/import")
                .on(
                        "an absent import",
                        t -> t.write(importing(t), "import=true&" + target).adds(COPY, FIRST))
                .on(
                        "an import in the way",
                        t -> t.given("POST", occupied)
                                .write(importing(t), "import=true&" + target)
                                .isDeclined(COPY))
                .on(
                        "an import to replace",
                        t -> t.given("POST", occupied)
                                .write(importing(t), "import=true&policy=OVERWRITE&" + target)
                                .adds(COPY, FIRST));
    }

    private static Http cloning(Trial trial) {
        String field = trial.path().startsWith("/v3/admin") ? "configId" : "cfgId";
        return trial.json("[{\"" + field + "\":" + published(trial).find(ENTRY, ID) + "}]");
    }

    private static Http importing(Trial trial) {
        byte[] archive = published(trial)
                .get("/v3/admin/cs/config/export?namespaceId=$$")
                .expect(200)
                .bytes();
        return trial.server().http().body("application/zip", archive);
    }

    private static void grayReleases(Cases cases) {
        String beta = KEY + "&grayName=beta";
        String start = KEY + "&grayName=few&percent=7";
        cases.of("PUT", "/v3/admin/cs/config/gray")
                .on("absent", t -> published(t).write(start + "&content=tried").adds(GRAY, TRIED, "\"percent\":7"))
                .on("of an absent entry", t -> t.write(start + "&content=tried").adds(GRAY, TRIED))
                .on("started", t -> inBeta(t).write(beta + "&content=second").adds(GRAY, SECOND))
                .on("absent, without a text", t -> published(t).write(start).isDeclined(GRAY));
        String byLabel = KEY + "&grayName=few&grayVersion=1.1.0&content=tried&grayRuleExp=env=a";
        cases.of("POST", "/v3/admin/cs/config/gray")
                .on("absent", t -> published(t).write(byLabel).adds(GRAY, TRIED, "\"labels\":\"env=a\""))
                .on("with alternatives", t -> t.write(byLabel + "||zone=b").isDeclined(GRAY));
        cases.of("DELETE", "/v3/admin/cs/config/gray")
                .on("started", t -> inBeta(t).write(beta).removes(GRAY, TRIED))
                .on("absent", t -> published(t).write(beta).isDeclined(ENTRY));
        cases.of("DELETE", "/v3/admin/cs/config/beta", "/v3/console/cs/config/beta")
                .on("started", t -> inBeta(t).write(KEY).removes(GRAY, TRIED))
                .on("absent", t -> published(t).write(KEY).leaves(ENTRY));
        cases.of("POST", "/v3/admin/cs/config/gray/promote")
                .on("started", t -> inBeta(published(t)).write(beta).adds(ENTRY, TRIED))
                .on("of an implied entry", t -> inBeta(t).write(beta).adds(ENTRY, TRIED))
                .on("over a later edit", t -> published(inBeta(t)).write(beta).isDeclined(ENTRY))
                .on("absent", t -> published(t).write(beta).isDeclined(ENTRY));
    }

    private static void history(Cases cases) {
        String imported = "{\"entry\":{\"content\":\"second\"},\"versions\":[{\"opType\":\"I\","
                + "\"entry\":{\"content\":\"second\"},\"srcUser\":\"ann\",\"srcIp\":\"127.0.8.1\",\"modifyTime\":1}]}";
        cases.of("POST", "/v3/admin/cs/history/import")
                .on("absent", t -> t.write(t.json(imported), KEY).adds(ENTRY, SECOND))
                .on("published", t -> published(t).write(t.json(imported), KEY).isDeclined(ENTRY));
        cases.of("DELETE", "/v3/admin/cs/history")
                .on("published", t -> published(t).write(KEY).removes(VERSIONS, "opType"))
                .on(
                        "deleted",
                        t -> published(t).given("DELETE", ENTRY).write(KEY).removes(VERSIONS, "opType"))
                .on("absent", t -> t.write(KEY).leaves(VERSIONS));
        cases.of("POST", "/v3/admin/cs/history/rollback")
                .on("changed", t -> rollBackAfter(t, "POST", ENTRY + "&content=second"))
                .on("deleted", t -> rollBackAfter(t, "DELETE", ENTRY))
                .on(
                        "an absent version",
                        t -> published(t).write(KEY + "&nid=999999").isDeclined(ENTRY));
        String rewind = "namespaceId=$$&evenIfIncomplete=true&atMillis=";
        cases.of("POST", "/v3/admin/cs/history/rewind")
                .on("published since", t -> {
                    // The history must reach back to the time.
                    t.given("POST", COPY + "&content=first");
                    long before = Long.parseLong(t.find(COPY, "\"modifyTime\":(\\d+)"));
                    Await.until("the clock moves", Duration.ofSeconds(30), () -> System.currentTimeMillis() > before);
                    published(t).write(rewind + before).removes(ENTRY, FIRST);
                })
                .on("absent", t -> t.write(rewind + System.currentTimeMillis()).leaves(ENTRY));
    }

    private static void rollBackAfter(Trial trial, String method, String change) {
        String version = published(trial).find(VERSIONS, ID);
        trial.given(method, change).write(KEY + "&nid=" + version).adds(ENTRY, FIRST);
    }
}
