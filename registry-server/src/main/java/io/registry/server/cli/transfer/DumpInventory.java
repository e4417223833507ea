package io.registry.server.cli.transfer;

import io.registry.api.model.ServiceKey;
import io.registry.server.cli.dump.Dump;
import io.registry.server.cli.dump.NacosTable;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.remote.Catalog.Namespace;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.NacosOwn;
import io.registry.server.remote.RemoteServer;
import io.registry.server.remote.RemoteServer.Product;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a Nacos would show that runs on the database of a dump.
 *
 * <p>An entry with both an empty {@code tenant_id} and {@code public} is taken once: from {@code public} if Nacos 3 has
 * copied rows between the two, and otherwise from the empty one. An {@code md5} that differs from the text only gets a
 * note.
 */
final class DumpInventory implements Inventory {

    /** Nacos 3 keeps the default namespace under both of its spellings, and names this author in the copies. */
    private static final String NACOS_3_COPY = "nacos_namespace_migrate";

    /** A mark has room for 300 characters. */
    private static final int ADDRESS_MAX = 250;

    private final Dump dump;
    private final String fileName;
    private final boolean isNacos3;

    /** By key, and then by tenant. */
    private final SortedMap<ConfigKey, SortedMap<String, EntryCopy>> entries = new TreeMap<>();

    DumpInventory(Dump dump, String fileName) {
        this.dump = dump;
        this.fileName = fileName;
        this.isNacos3 = rows(NacosTable.CONFIG_INFO)
                .anyMatch(row -> NACOS_3_COPY.equals(row.get("src_user")) || NacosOwn.isBookkeeping(key(row)));
        Map<List<Object>, String> tags = rows(NacosTable.CONFIG_TAGS_RELATION)
                .collect(Collectors.groupingBy(
                        row -> List.of(key(row), text(row, "tenant_id")),
                        Collectors.mapping(row -> text(row, "tag_name"), Collectors.joining(","))));
        for (Map<String, String> row : dump.rows(NacosTable.CONFIG_INFO)) {
            String tenant = text(row, "tenant_id");
            SortedMap<String, EntryCopy> twins = entries.computeIfAbsent(key(row), any -> new TreeMap<>());
            twins.put(tenant, entry(row, tags.getOrDefault(List.<Object>of(key(row), tenant), "")));
            EntryCopy unnamed = twins.get("");
            EntryCopy named = twins.get(ServiceKey.DEFAULT_NAMESPACE);
            if (unnamed != null
                    && named != null
                    && (isNacos3 || unnamed.fields().equals(named.fields()))) {
                twins.remove("");
            }
        }
    }

    private static EntryCopy entry(Map<String, String> row, String tags) {
        String content = text(row, "content");
        return new EntryCopy(
                EntryCopy.fields(
                        content,
                        text(row, "type"),
                        text(row, "app_name"),
                        text(row, "c_desc"),
                        tags,
                        text(row, "encrypted_data_key")),
                EntryCopy.extras(name -> text(row, name.equals("effect") ? name : "c_" + name)),
                ConfigOperator.md5(content),
                millis(text(row, "gmt_modified")));
    }

    /** A dump does not state its time zone; Nacos's sample settings have UTC. Returns 0, for unknown, if it is no time. */
    private static long millis(String time) {
        try {
            return LocalDateTime.parse(time.replace(' ', 'T'))
                    .toInstant(ZoneOffset.UTC)
                    .toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException e) {
            return 0;
        }
    }

    private Stream<Map<String, String>> rows(NacosTable table) {
        return dump.rows(table).stream();
    }

    private static String text(Map<String, String> row, String column) {
        return row.getOrDefault(column, "");
    }

    private static ConfigKey key(Map<String, String> row) {
        return new ConfigKey(text(row, "tenant_id"), text(row, "group_id"), text(row, "data_id"));
    }

    @Override
    public @Nullable RemoteServer server() {
        return null;
    }

    /** It has only characters that {@code --known-as} takes. */
    @Override
    public String address() {
        String encoded = URLEncoder.encode(fileName, StandardCharsets.UTF_8);
        return UntrustedText.fit("dump:" + encoded.replace("+", "%20").replace("*", "%2A"), ADDRESS_MAX);
    }

    @Override
    public Product product() {
        return isNacos3 ? Product.NACOS_3 : Product.NACOS_2;
    }

    @Override
    public List<Namespace> namespaces() {
        return rows(NacosTable.TENANT_INFO)
                .filter(row -> text(row, "kp").equals("1"))
                .map(row -> new Namespace(key(row).namespace(), text(row, "tenant_name"), text(row, "tenant_desc")))
                .toList();
    }

    @Override
    public Set<String> usedNamespaces(Set<Options.Part> parts) {
        return entries.keySet().stream().map(ConfigKey::namespace).collect(Collectors.toSet());
    }

    @Override
    public List<Listed> entries(String namespace) {
        List<Listed> listed = new ArrayList<>();
        ConfigKey.within(namespace, entries)
                .forEach((key, twins) -> twins.forEach((tenant, entry) -> listed.add(new Listed(
                        key, tenant, true, entry.md5(), "", "", entry.fields().getOrDefault("configTags", "")))));
        return listed;
    }

    @Override
    public @Nullable EntryCopy entry(Listed listed) {
        return entries.getOrDefault(listed.key(), new TreeMap<>()).get(listed.tenant());
    }

    @Override
    public Map<String, String> hashes() {
        return rows(NacosTable.USERS)
                .collect(Collectors.toMap(row -> text(row, "username"), row -> text(row, "password")));
    }

    @Override
    public List<Map<String, String>> grants(String what, List<String> fields) {
        return rows(what.equals("role") ? NacosTable.ROLES : NacosTable.PERMISSIONS)
                .<Map<String, String>>map(TreeMap::new)
                .toList();
    }

    @Override
    public List<String> notes(Options options) {
        List<String> notes = new ArrayList<>();
        dump.unread()
                .forEach((table, count) ->
                        notes.add("left in the dump: " + count + (count == 1 ? " row of " : " rows of ") + table
                                + (table.equals("his_config_info") ? ", the history" : "")));
        long users = rows(NacosTable.USERS)
                .filter(row -> !text(row, "username").equals(Account.ADMINISTRATOR))
                .count();
        if (users > 0 && !options.parts().contains(Options.Part.USERS)) {
            notes.add("left in the dump: " + users + (users == 1 ? " user" : " users")
                    + ", with roles and permissions; if the dump is your own, so that no stranger knows its passwords,"
                    + " repeat the import with --only=entries,users");
        }
        if (!options.parts().contains(Options.Part.ENTRIES)) {
            return notes;
        }
        Predicate<Map<String, String>> chosen =
                row -> options.namespaces().isEmpty() || options.namespaces().contains(key(row).namespace());
        Stream.of(NacosTable.CONFIG_INFO_BETA, NacosTable.CONFIG_INFO_TAG, NacosTable.CONFIG_INFO_GRAY)
                .flatMap(this::rows)
                .filter(chosen)
                .forEach(row -> notes.add(
                        "left in the dump: the gray release of " + ImportMark.name(key(row)) + " " + releaseName(row)));
        List<String> edited = rows(NacosTable.CONFIG_INFO)
                .filter(chosen)
                .filter(row -> !text(row, "md5").isEmpty()
                        && !text(row, "md5").equalsIgnoreCase(ConfigOperator.md5(text(row, "content"))))
                .map(row -> ImportMark.name(key(row)))
                .toList();
        if (!edited.isEmpty()) {
            notes.add("texts that do not match their column md5: " + edited.size() + ", such as " + edited.get(0)
                    + "; they are taken as they stand, so unless somebody has edited the dump,"
                    + " check its encoding and line endings");
        }
        return notes;
    }

    private static String releaseName(Map<String, String> row) {
        return row.getOrDefault(
                "gray_name", row.containsKey("tag_id") ? GrayRule.TAG_PREFIX + text(row, "tag_id") : GrayRule.BETA);
    }
}
