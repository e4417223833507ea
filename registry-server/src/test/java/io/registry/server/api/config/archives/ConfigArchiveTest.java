package io.registry.server.api.config.archives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.archive.ArchiveMetadata;
import io.registry.server.core.config.Draft;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.SharedServer;
import io.registry.server.testkit.TestServer;
import io.registry.server.testkit.Unique;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.LoaderOptions;

/** Export and import, with archives as Nacos, people and file managers make them. */
@ExtendWith(SharedServer.class)
@Tag("node")
class ConfigArchiveTest {
    private static final String METADATA =
            "metadata:\n- appName: shop\n  dataId: a.yml\n  desc: null\n  group: G\n  type: json\n";
    private static final ConfigKey KEY = new ConfigKey("", "G", "a.yml");

    private final TestServer server;
    private final String namespace = Unique.name("zip");

    ConfigArchiveTest(TestServer server) {
        this.server = server;
    }

    /** Takes names and contents in turn; each character of a content is one byte. */
    private static byte[] zip(String... files) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            for (int i = 0; i < files.length; i += 2) {
                zip.putNextEntry(new ZipEntry(files[i]));
                zip.write(files[i + 1].getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return out.toByteArray();
    }

    private static ConfigArchive read(byte[] zip) {
        return ConfigArchive.read(zip, "", (key, draft) -> {}, false);
    }

    private String post(String path, String type, byte[] body) throws Exception {
        Response response = server.http().body(type, body).post(path);
        return response.statusCode() + " " + response.body();
    }

    private String upload(String policy, byte[] zip) throws Exception {
        return upload("policy=" + policy, "namespace", zip);
    }

    private String upload(String query, String namespaceField, byte[] zip) throws Exception {
        String part = "--xyz\r\nContent-Disposition: form-data; name=";
        String form = part + "\"" + namespaceField + "\"\r\n\r\n" + namespace + "\r\n" + part
                + "\"file\"; filename=\"a.zip\"\r\n\r\n" + new String(zip, StandardCharsets.ISO_8859_1)
                + "\r\n--xyz--\r\n";
        return post(
                "/v1/cs/configs?import=true&" + query,
                "multipart/form-data; boundary=xyz",
                form.getBytes(StandardCharsets.ISO_8859_1));
    }

    private byte[] get(String path) throws Exception {
        return server.http().get(path + "&tenant=" + namespace).bytes();
    }

    @ParameterizedTest
    @CsvSource({"exportV2, .metadata.yml", "export, .meta.yml"})
    void anExportNamesTheGrayReleasesThatItOmits(String format, String file) throws Exception {
        for (String entry : List.of("a", "a&tag=blue", "a&betaIps=10.0.0.1", "alone&tag=red", "other&tag=red")) {
            assertThat(post(
                            "/v1/cs/configs?group=G&tenant=" + namespace + "&dataId=" + entry,
                            "application/x-www-form-urlencoded",
                            ("content=" + (entry.equals("a") ? "plain" : "gray")).getBytes(StandardCharsets.UTF_8)))
                    .isEqualTo("200 true");
        }
        byte[] zip = get("/v1/cs/configs?" + format + "=true&dataId=a*");

        try (ZipInputStream files = new ZipInputStream(new ByteArrayInputStream(zip))) {
            assertThat(files.getNextEntry().getName()).isEqualTo(file);
            assertThat(new String(files.readAllBytes(), StandardCharsets.UTF_8)).endsWith("""
                    # omitted gray releases of G/a = beta, tag_blue
                    # omitted gray releases of G/alone = tag_red
                    """);
        }
        assertThat(read(zip).unrecognized()).isEmpty();
        assertThat(read(zip).entries().values()).map(draft -> draft.text()).containsExactly("plain");
    }

    private List<String> texts() throws Exception {
        return read(get("/v1/cs/configs?exportV2=true&ids=")).entries().values().stream()
                .map(draft -> String.valueOf(draft.text()))
                .toList();
    }

    @Test
    void policyDecidesAboutEntriesThatExist() throws Exception {
        upload("", zip("G/b", "old"));
        byte[] both = zip("G/a", "a", "G/b", "new");

        assertThat(upload("", both)).contains("\"succCount\":0", "\"failData\":[{\"dataId\":\"b\",\"group\":\"G\"}]");
        assertThat(texts()).containsExactly("old");
        assertThat(upload("SKIP", both)).contains("\"succCount\":1,\"skipCount\":1");
        assertThat(texts()).containsExactly("a", "old");
        assertThat(upload("OVERWRITE", both))
                .isEqualTo("200 {\"code\":200,\"message\":\"success\",\"data\":{\"succCount\":2,\"skipCount\":0}}");
        assertThat(texts()).containsExactly("a", "new");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/cs/configs?export=true&group=G",
                "/v1/cs/configs?exportV2=true&appName=shop",
                "/v3/admin/cs/config/export?dataId=*.yml"
            })
    void exportIsFiltered(String path) throws Exception {
        byte[] zip = zip("G/a.yml", "a: 1\r\n", "H/b", "b", ".meta.yml", "G.a~yml.app=shop\r\n");
        assertThat(post("/v3/admin/cs/config/import?namespaceId=" + namespace, "application/zip", zip))
                .startsWith("200 {\"code\":0,");

        String description = path.contains("export=true") ? null : "";
        assertThat(read(get(path)).entries())
                .isEqualTo(Map.of(KEY, new Draft("a: 1\r\n", "yaml", "", "shop", description, null)));
    }

    @Test
    void fieldNamesTheNamespaceBehindABlankParameter() throws Exception {
        upload("tenant=", "tenant", zip("G/a", "here"));

        assertThat(texts()).containsExactly("here");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tenant=", "namespace="})
    void aBlankNamespaceIsTheDefaultOne(String blank) throws Exception {
        assertThat(upload(blank, "namespaceId", zip("G/" + namespace, "shared")))
                .contains("\"succCount\":1");

        assertThat(texts()).isEmpty();
        assertThat(server.http()
                        .get("/v1/cs/configs?group=G&dataId=" + namespace)
                        .body())
                .isEqualTo("shared");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tenant=", "namespace="})
    void aBlankNameOfV1DoesNotRedirectAnImportOfV3(String blank) throws Exception {
        String path = "/v3/admin/cs/config/import?" + blank + "&namespaceId=" + namespace;

        assertThat(post(path, "application/zip", zip("G/" + namespace, "own"))).contains("\"succCount\":1");

        assertThat(texts()).containsExactly("own");
    }

    @ParameterizedTest
    @EnumSource(ArchiveMetadata.class)
    void anOwnExportIsReadWholeWhateverItsNames(ArchiveMetadata format) {
        List<ConfigKey> keys = Stream.of(
                        "G/README",
                        "G/NOTICE.txt",
                        "G/db.bak",
                        "G/desktop.ini",
                        "G/.DS_Store",
                        "G/.meta.yml",
                        "H/.metadata.yml",
                        ".git/config",
                        ".hidden/a.yaml",
                        "G/plain.yaml")
                .map(path -> new ConfigKey("", path.split("/", 2)[0], path.split("/", 2)[1]))
                .toList();
        ConfigEntry entry = new ConfigEntry("a: 1", "", "yaml", "", "", 0, 0, 1);

        ConfigArchive archive = read(ConfigArchive.write(
                keys.stream().map(key -> Map.entry(key, entry)).toList(), format));

        assertThat(archive.entries()).containsOnlyKeys(keys);
        assertThat(archive.unrecognized()).isEmpty();
    }

    @Test
    void aListedEntryIsNoClutterAlsoAfterRepacking() throws IOException {
        byte[] zip = zip(
                "export/.metadata.yml", METADATA.replace("a.yml", "desktop.ini"),
                "export/G/desktop.ini", "a=1",
                "export/G/.DS_Store", "clutter");

        assertThat(read(zip).entries()).containsOnlyKeys(new ConfigKey("", "G", "desktop.ini"));
        assertThat(read(zip).unrecognized()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBusyCheckMakesNoEntryInvalid(boolean lenient) {
        assertThatThrownBy(() -> ConfigArchive.read(
                        zip("G/a.yml", "a: 1"),
                        "",
                        (key, draft) -> {
                            throw new RegistryException(ErrorCode.OVER_LIMIT, "busy");
                        },
                        lenient))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVER_LIMIT))
                .hasMessage("G/a.yml: busy");
    }

    @Test
    void theRefusalOfADumpNamesTheWay() {
        assertThatThrownBy(() -> read("INSERT INTO config_info VALUES (1);".getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("registry import --from=FILE");
    }

    @Test
    void badUploadIsExplainedAndChangesNothing() throws Exception {
        upload("", zip("G/a", "old"));
        String[][] cases = {
            {"G/b", " ", "G/b: content is blank"},
            {"G/b c", "x", "G/b c: Param 'dataId' is illegal"},
            {"G/b", "grün", "G/b: unreadable at byte 2"},
            {"G\\a", "x", "G/a: twice"},
            {"G/b", "x".repeat(2_097_153), "G/b: content: 2097153 bytes"},
            {"G/b", "x".repeat(ConfigArchive.BYTES_MAX), "unpacked bytes"},
            {".metadata.yml", "metadata:\n- dataId: a\n", ".metadata.yml: line 2"},
            {".metadata.yml", "[".repeat(5_000), ".metadata.yml: line 1"},
            {".metadata.yml", "a: 'b", "(expected: YAML)"},
            {".metadata.yml", "", "no entry"},
            {".meta.yml", "x", "group.dataId.app=name"}
        };

        for (String[] bad : cases) {
            assertThat(upload("OVERWRITE", zip("G/a", "new", bad[0], bad[1])))
                    .startsWith("400 ")
                    .contains(bad[2]);
        }
        assertThat(upload("MERGE", zip("G/a", "new"))).startsWith("400 caused: policy: MERGE");
        String field = "--x\r\nContent-Disposition: form-data; name=policy\r\n\r\ngrün\r\n--x--";
        assertThat(post(
                        "/v1/cs/configs?import=true",
                        "multipart/form-data; boundary=x",
                        field.getBytes(StandardCharsets.ISO_8859_1)))
                .contains("'policy': unreadable at byte 2");
        assertThat(upload("", new byte[0])).startsWith("400 caused: file: missing");
        assertThat(post("/v1/cs/configs?import=true", "multipart/form-data; boundary=x", new byte[9]))
                .startsWith("400 caused: body: unreadable");
        assertThat(texts()).containsExactly("old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "./", "export/", "export\\"})
    void repackedExportIsRead(String root) throws IOException {
        byte[] zip = zip(
                root + "G/",
                "",
                root + "G/a.yml",
                "a",
                root + "G/.DS_Store",
                "ÿ",
                "__MACOSX/G/._a.yml",
                "ÿ",
                root + "G/a.yml.bak",
                "b",
                root + ".metadata.yml",
                "ï»¿" + METADATA.replace("\n", "\r\n"));

        assertThat(read(zip))
                .isEqualTo(new ConfigArchive(
                        Map.of(KEY, new Draft("a", "json", "", "shop", "", null)), List.of("G/a.yml.bak"), Map.of()));
    }

    @Test
    void truncatedOrDamagedArchiveIsNeverTakenForASmallerOne() throws IOException {
        byte[] zip = zip("G/a", "a", "G/b", "b");
        for (int length = 0; length < zip.length; length++) {
            byte[] start = Arrays.copyOf(zip, length);
            assertThatThrownBy(() -> read(start)).isInstanceOf(RegistryException.class);
        }
        zip[new String(zip, StandardCharsets.ISO_8859_1).lastIndexOf("PK\3\4")] = 0;
        assertThatThrownBy(() -> read(zip)).hasMessageContaining("damaged");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cfg/G/a.yml cfg/README.md cfg/deploy.sh                    | README.md deploy.sh
            G/a.yml G/.gitkeep G/a.yml~ G/.a.yml.swp G/._a.yml         | G/._a.yml G/.a.yml.swp G/.gitkeep G/a.yml~
            G/a.yml .git/HEAD .git/refs/heads/main .idea/misc.xml      |
            repo/cfg/G/a.yml repo/LICENSE repo/.github/ci.yml NOTES    | NOTES repo/.github/ci.yml repo/LICENSE
            G/a.yml docs/README_zh.md G/thumbs.db                      | docs/README_zh.md
            a/b/G/a.yml a/b/.meta.yml a/pom.xml                        | a/pom.xml
            """)
    void filesThatAreNoConfigurationAreLeftOut(String files, @Nullable String reported) throws IOException {
        ConfigArchive archive = read(zip(Arrays.stream(files.split(" "))
                .flatMap(name -> Stream.of(name, "a=1"))
                .toArray(String[]::new)));

        assertThat(archive.entries()).containsOnlyKeys(KEY);
        assertThat(String.join(" ", archive.unrecognized())).isEqualTo(reported == null ? "" : reported);
    }

    @Test
    void emptyFileIsReportedAndListedFileIsAlwaysAnEntry() throws IOException {
        assertThat(read(zip("G/a.yml", "a", "G/placeholder", "")).unrecognized())
                .containsExactly("G/placeholder");
        assertThat(read(zip("G/README.md", "a", ".metadata.yml", METADATA.replace("a.yml", "README.md")))
                        .entries())
                .hasSize(1);
    }

    @Test
    void descriptionAndTagsAreImportedAndExported() throws Exception {
        String labelled = METADATA.replace("desc: null", "desc: |-\n    one\n    two\n  configTags: a, b");
        upload("", zip("G/a.yml", "a", ".metadata.yml", labelled));
        upload("OVERWRITE", zip("G/a.yml", "b"));

        assertThat(read(get("/v1/cs/configs?exportV2=true")).entries())
                .isEqualTo(Map.of(KEY, new Draft("b", "yaml", "", "shop", "one\ntwo", List.of("a", "b"))));
    }

    @Test
    void ambiguousLayoutIsRefused() {
        assertThatThrownBy(() -> read(zip("G/a.yml", "a", "G/old/a.yml", "b")))
                .hasMessageContaining("has both G/a.yml and G/old/a.yml");
        assertThatThrownBy(() -> read(zip("dev/.metadata.yml", METADATA, "prod/.metadata.yml", METADATA)))
                .hasMessageContaining("exports in dev/ and prod/");
    }

    @Test
    void exportOfAnEmptyNamespaceImportsNothing() throws Exception {
        for (byte[] zip : List.of(zip(), get("/v1/cs/configs?export=true"), get("/v1/cs/configs?exportV2=true"))) {
            assertThat(upload("", zip)).startsWith("200 ").contains("\"succCount\":0");
        }
    }

    /** Info-ZIP made them with {@code zip -0 -r - G | cat} and {@code zip -fz -r}. */
    @ParameterizedTest
    @ValueSource(strings = {"streamed.zip", "zip64.zip"})
    void sizesComeFromTheCentralDirectoryAndDamageIsNoticed(String file) throws IOException {
        byte[] zip = Files.readAllBytes(Path.of("src/test/resources/config", file));
        assertThat(read(zip).entries().values()).extracting(Draft::text).containsExactly("a: 1\n");

        for (int at = 0; at < zip.length; at++) {
            byte[] damaged = zip.clone();
            damaged[at] ^= (byte) 0xff;
            try {
                assertThat(read(damaged).entries().values())
                        .extracting(Draft::text)
                        .containsExactly("a: 1\n");
            } catch (RegistryException e) {
                assertThat(e.code()).isEqualTo(ErrorCode.INVALID_PARAMETER);
            }
        }
    }

    @Test
    void everyFieldSurvivesAndExportsAreBounded() {
        ConfigKey key = new ConfigKey("", "null", "1.10:::a");
        ConfigEntry entry = new ConfigEntry(
                "\uFEFF名 😀\r\n ",
                "",
                "toml",
                "k\n\\",
                "\"店: #😀",
                0,
                0,
                1,
                "规则: a\n" + "。".repeat(1_000),
                List.of("a b", "名"),
                1);

        assertThat(read(ConfigArchive.write(List.of(Map.entry(key, entry)), ArchiveMetadata.V2))
                        .entries())
                .isEqualTo(Map.of(
                        key,
                        new Draft(
                                entry.text(),
                                "toml",
                                entry.encryptedDataKey(),
                                entry.application(),
                                entry.description(),
                                entry.tags())));
        assertThatThrownBy(() -> ConfigArchive.write(
                        List.of(Map.entry(new ConfigKey("", "..", "a"), entry)), ArchiveMetadata.V2))
                .hasMessageContaining("outside its directory");
        assertThatThrownBy(() ->
                        ConfigArchive.write(Collections.nCopies(10_001, Map.entry(key, entry)), ArchiveMetadata.V2))
                .hasMessageContaining("10001 (expected: at most 10000");
    }

    @ParameterizedTest
    @CsvSource({"JSON, json", "htm, html", "unknown, yaml", "null, yaml"})
    void typeIsTheDeclaredOneOrThatOfTheExtension(String declared, String type) throws IOException {
        assertThat(read(zip("G/a.yml", "a", ".metadata.yml", METADATA.replace("json", declared)))
                        .entries()
                        .values())
                .extracting(Draft::type)
                .containsExactly(type);
    }

    @ParameterizedTest
    @CsvSource({"TRUE, false", "1, 0", "yes, undefined", "on, ''"})
    void flagsTakeEverySpellingOfABoolean(String set, String unset) throws Exception {
        assertThat(post("/v1/cs/configs?tenant=" + namespace + "&import=" + set, "application/zip", zip("G/a", "text")))
                .contains("\"succCount\":1");

        assertThat(read(get("/v1/cs/configs?export=" + set)).entries()).hasSize(1);
        assertThat(get("/v1/cs/configs?dataId=a&group=G&export=" + unset))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("text");
    }

    @ParameterizedTest
    @CsvSource({"'', 32, 'file: missing'", "'', 33, at most 32 parts", "; name=policy, 2, 'policy: given twice'"})
    void partsOfAFormAreBoundedAndUnique(String name, int parts, String error) throws Exception {
        String form = ("--x\r\nContent-Disposition: form-data" + name + "\r\n\r\nSKIP\r\n").repeat(parts) + "--x--";

        assertThat(post(
                        "/v1/cs/configs?import=true",
                        "multipart/form-data; boundary=\"x\"",
                        form.getBytes(StandardCharsets.UTF_8)))
                .startsWith("400 ")
                .contains(error);
    }

    @Test
    void exportWithMoreMetadataThanTheYamlDefaultLimitIsRead() {
        ConfigEntry entry = new ConfigEntry("x", "", "text", "k".repeat(1_024), "", 0, 0, 1);
        List<Map.Entry<ConfigKey, ConfigEntry>> entries = IntStream.range(
                        0, new LoaderOptions().getCodePointLimit() / 1_024)
                .mapToObj(i -> Map.entry(new ConfigKey("", "G", "e" + i), entry))
                .toList();

        assertThat(read(ConfigArchive.write(entries, ArchiveMetadata.V2)).entries())
                .hasSameSizeAs(entries);
    }
}
