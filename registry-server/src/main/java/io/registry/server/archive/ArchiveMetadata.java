package io.registry.server.archive;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import java.io.StringReader;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntConsumer;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;

/** The two files in which Nacos describes the entries of an archive. */
public enum ArchiveMetadata {
    /** A YAML list of all entries with their types, descriptions and tags. Nacos skips unknown fields if they are scalars. */
    V2(".metadata.yml"),
    /** Despite its name not YAML: a line {@code group.dataId.app=name} for each entry that has an application. */
    V1(".meta.yml");

    /** The YAML scanner takes quadratic time in the length of a word. All tags of an entry fit, also if escaped. */
    private static final int LINE_MAX = 48 * 1024;

    /** The document, its list, an item. */
    private static final int ITEM_DEPTH = 3;

    private static final String OMITTED = "# omitted gray releases of ";

    /** Their lines take at most a megabyte. */
    private static final int OMITTED_MAX = 1_000;

    private static final List<String> FIELDS =
            List.of("dataId", "group", "type", "appName", "desc", "configTags", "encryptedDataKey");

    public final String file;

    ArchiveMetadata(String file) {
        this.file = file;
    }

    public String write(List<Map.Entry<ConfigKey, ConfigEntry>> entries) {
        if (this == V2) {
            return describe(entries.stream()
                    .map(each -> fields(each.getKey(), each.getValue()))
                    .toList());
        }
        StringBuilder text = new StringBuilder();
        for (Map.Entry<ConfigKey, ConfigEntry> each : entries) {
            ConfigKey key = each.getKey();
            ConfigEntry entry = each.getValue();
            if (!entry.encryptedDataKey().isEmpty()) {
                throw Fault.badParameter(
                        UntrustedText.sanitize(key.toString()), "encrypted", "exportV2=true, which keeps the data key");
            } else if (!entry.application().isEmpty()) {
                text.append(applicationKey(key))
                        .append('=')
                        .append(entry.application())
                        .append("\r\n");
            }
        }
        return text.toString();
    }

    /**
     * Returns comment lines that name the gray releases of entries. Each has one {@code =}, which Nacos demands of every
     * line of {@link #V1}; there it reads as the application of no entry.
     */
    public static String omitted(SortedMap<ConfigKey, List<String>> releases) {
        StringBuilder text = new StringBuilder();
        releases.entrySet().stream()
                .limit(OMITTED_MAX)
                .forEach(each -> text.append(OMITTED + each.getKey().group() + "/"
                        + each.getKey().dataId() + " = " + String.join(", ", each.getValue()) + "\n"));
        if (releases.size() > OMITTED_MAX) {
            text.append(OMITTED + "further entries = " + (releases.size() - OMITTED_MAX) + " entries\n");
        }
        return text.toString();
    }

    /** Writes {@link #V2} from items as {@link #items} returns them. */
    public static String describe(List<Map<String, String>> items) {
        StringBuilder text = new StringBuilder(items.isEmpty() ? "metadata: []\n" : "metadata:\n");
        for (Map<String, String> item : items) {
            for (String name : FIELDS) {
                text.append(field((name.equals("dataId") ? "- " : "  ") + name, item.getOrDefault(name, "")));
            }
        }
        return text.toString();
    }

    private static Map<String, String> fields(ConfigKey key, ConfigEntry entry) {
        return Map.of(
                "dataId", key.dataId(),
                "group", key.group(),
                "type", entry.type(),
                "appName", entry.application(),
                "desc", entry.description(),
                "configTags", String.join(",", entry.tags()),
                "encryptedDataKey", entry.encryptedDataKey());
    }

    private static String field(String name, String value) {
        StringBuilder quoted = new StringBuilder();
        for (int c : value.codePoints().toArray()) {
            boolean plain = c >= ' ' && c <= '~' && c != '"' && c != '\\' || Character.isLetter(c);
            quoted.append(plain ? Character.toString(c) : "\\U" + HexFormat.of().toHexDigits(c));
        }
        return value.isEmpty() ? "" : name + ": \"" + quoted + "\"\n";
    }

    public static String applicationKey(ConfigKey key) {
        return key.group() + "." + key.dataId().replaceFirst("\\.([^.]*)$", "~$1") + ".app";
    }

    /** Reads {@link #V1}: application names by {@link #applicationKey}. */
    public static Map<String, String> applications(String text, IntConsumer checkCount) {
        Map<String, String> applications = new HashMap<>();
        text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith(OMITTED))
                .forEach(line -> {
                    String[] sides = line.split("=", 2);
                    if (sides.length < 2) {
                        throw Fault.BAD_METADATA.refusal(
                                V1.file, UntrustedText.sanitize(line), "group.dataId.app=name", V1.file);
                    }
                    applications.put(sides[0].strip(), sides[1].strip());
                    checkCount.accept(applications.size());
                });
        return applications;
    }

    /** Reads {@link #V2}: the fields of each item by {@code group/dataId}. Builds no tree, whose size the sender would choose. */
    public static Map<String, Map<String, String>> items(String text, IntConsumer checkCount) {
        if (text.lines().anyMatch(line -> line.length() > LINE_MAX)) {
            throw Fault.BAD_METADATA.refusal(
                    V2.file, "a line is too long", "at most " + LINE_MAX + " characters", V2.file);
        }
        Map<String, Map<String, String>> items = new LinkedHashMap<>();
        try {
            int depth = 0;
            for (Iterator<Event> events = parser().parse(new StringReader(text)).iterator(); events.hasNext(); ) {
                Event event = events.next();
                depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
                if (depth == ITEM_DEPTH) {
                    Map<String, String> item = item(events);
                    if (!item.containsKey("group")
                            || !item.containsKey("dataId")
                            || items.put(item.get("group") + "/" + item.get("dataId"), item) != null) {
                        throw unexpected(event);
                    }
                    checkCount.accept(items.size());
                    depth--;
                }
            }
        } catch (MarkedYAMLException e) {
            throw Fault.BAD_METADATA.refusal(
                    V2.file,
                    "line " + (e.getProblemMark().getLine() + 1) + ": " + UntrustedText.sanitize(e.getProblem()),
                    "YAML",
                    V2.file);
        } catch (YAMLException | IllegalArgumentException e) {
            throw Fault.BAD_METADATA.refusal(
                    V2.file, UntrustedText.sanitize(String.valueOf(e.getMessage())), "YAML", V2.file);
        }
        return items;
    }

    private static Map<String, String> item(Iterator<Event> events) {
        Map<String, String> item = new HashMap<>();
        for (Event event = events.next(); !event.is(Event.ID.MappingEnd); event = events.next()) {
            if (!(event instanceof ScalarEvent name) || !(events.next() instanceof ScalarEvent value)) {
                throw unexpected(event);
            }
            boolean absent = value.isPlain() && Set.of("", "~", "null").contains(value.getValue());
            if (!absent && FIELDS.contains(name.getValue())) {
                item.put(name.getValue(), value.getValue());
            }
        }
        return item;
    }

    private static RegistryException unexpected(Event event) {
        return Fault.BAD_METADATA.refusal(
                V2.file,
                "line " + (event.getStartMark().getLine() + 1),
                "one item of plain fields for each entry, with group and dataId",
                V2.file);
    }

    /** The library's default limit is below the size of our own largest export. Callers bound the text. */
    private static Yaml parser() {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        return new Yaml(options);
    }
}
