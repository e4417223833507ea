package io.registry.server.api.config.archives;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.archive.ArchiveLayout;
import io.registry.server.archive.ArchiveMetadata;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.PageBody;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The content of a zip archive in the layout of Nacos: a file {@code group/dataId} for each entry, and {@link
 * ArchiveMetadata}. It is read and written in memory, within the same bounds.
 *
 * @param unrecognized files that are no entries, and described entries that have no file
 * @param invalid files that are entries but cannot be stored, with the reasons
 */
public record ConfigArchive(Map<ConfigKey, Draft> entries, List<String> unrecognized, Map<String, Fault.Note> invalid) {
    public static final int ENTRIES_MAX = 10_000;

    /** Of all files, unpacked, with their names. */
    static final int BYTES_MAX = PageBody.BYTES_MAX;

    /** Leaves room for directories and for the files that macOS adds. */
    private static final int FILES_MAX = 4 * ENTRIES_MAX;

    /** The zip comment of a file that is an entry although its name suggests otherwise. The older format lists none. */
    private static final String IS_ENTRY = "configuration entry";

    static ConfigArchive of(Map<ConfigKey, Draft> entries) {
        return new ConfigArchive(entries, List.of(), Map.of());
    }

    public static byte[] write(List<Map.Entry<ConfigKey, ConfigEntry>> entries, ArchiveMetadata format) {
        return write(entries, format, new TreeMap<>());
    }

    /** {@code omitted} has the names of gray releases, for which an archive has no place. */
    public static byte[] write(
            List<Map.Entry<ConfigKey, ConfigEntry>> entries,
            ArchiveMetadata format,
            SortedMap<ConfigKey, List<String>> omitted) {
        checkEntries(entries.size());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            String metadata = format.write(entries) + ArchiveMetadata.omitted(omitted);
            int bytes = metadata.isEmpty() ? 0 : put(zip, new ZipEntry(format.file), metadata);
            for (Map.Entry<ConfigKey, ConfigEntry> each : entries) {
                ConfigKey key = each.getKey();
                if (ConfigNames.isDots(key)) {
                    throw Fault.badParameter(
                            UntrustedText.sanitize(key.toString()),
                            "would unpack outside its directory",
                            "a name other than . and ..");
                }
                ZipEntry file = new ZipEntry(key.group() + "/" + key.dataId());
                if (ArchiveLayout.isAmbiguous(file.getName())) {
                    file.setComment(IS_ENTRY);
                }
                bytes += put(zip, file, each.getValue().text());
                checkBytes(bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /** Returns at least the unpacked bytes that an entry adds to an archive. */
    public static int bytes(Map.Entry<ConfigKey, ConfigEntry> each) {
        String described = each.getKey() + ArchiveMetadata.V2.write(List.of(each));
        return described.getBytes(StandardCharsets.UTF_8).length
                + each.getValue().text().getBytes(StandardCharsets.UTF_8).length;
    }

    private static int put(ZipOutputStream zip, ZipEntry file, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        zip.putNextEntry(file);
        zip.write(bytes);
        return file.getName().length() + bytes.length;
    }

    /**
     * Reads an archive into a namespace.
     *
     * @param check throws for an entry that cannot be stored
     * @param lenient whether such an entry is listed as invalid, instead of failing the whole archive
     */
    public static ConfigArchive read(
            byte[] zip, String namespace, BiConsumer<ConfigKey, Draft> check, boolean lenient) {
        Unpacked unpacked = new Unpacked(zip);
        NavigableMap<String, byte[]> files = unpacked.files;
        List<String> unrecognized = new ArrayList<>();
        unpacked.unwrap(unrecognized);
        boolean described = files.containsKey(ArchiveMetadata.V2.file);
        Map<String, Map<String, String>> items =
                ArchiveMetadata.items(take(files, ArchiveMetadata.V2), ConfigArchive::checkEntries);
        Map<String, String> applications =
                ArchiveMetadata.applications(take(files, ArchiveMetadata.V1), ConfigArchive::checkEntries);
        items.keySet().forEach(unpacked::addIfClutter);
        checkEntries(files.size());
        Map<ConfigKey, Draft> entries = new LinkedHashMap<>();
        Map<String, Fault.Note> invalid = new LinkedHashMap<>();
        for (var file = files.pollFirstEntry(); file != null; file = files.pollFirstEntry()) {
            String name = file.getKey();
            String[] path = name.split("/", 3);
            Map<String, String> item = described ? items.remove(name) : Map.of();
            boolean stray = !described
                    && !unpacked.marked.contains(name)
                    && (file.getValue().length == 0 || ArchiveLayout.isCompanion(name));
            if (path.length != 2 || item == null || stray) {
                unrecognized.add(name);
                continue;
            }
            try {
                String text = text(file.getValue());
                ConfigKey key = ConfigNames.key(namespace, path[0], path[1]);
                Draft draft = described
                        ? listed(text, key, item)
                        : new Draft(
                                text,
                                extension(key),
                                "",
                                applications.get(ArchiveMetadata.applicationKey(key)),
                                null,
                                null);
                check.accept(key, draft);
                entries.put(key, draft);
            } catch (RegistryException e) {
                // Another failure, such as a busy syntax check, says nothing about the entry.
                if (!isVerdict(e)) {
                    throw within(name, e);
                }
                if (!lenient) {
                    throw within(name, e);
                }
                invalid.put(name, new Fault.Note(e.getMessage(), Fault.of(e)));
            }
        }
        unrecognized.addAll(items.keySet());
        if (entries.isEmpty() && invalid.isEmpty() && !unrecognized.isEmpty()) {
            throw Fault.ARCHIVE_EMPTY.refusal(
                    "file",
                    "no entry",
                    "files named group/dataId" + (described ? " and listed in " + ArchiveMetadata.V2.file : ""));
        }
        return new ConfigArchive(entries, unrecognized, invalid);
    }

    /** Nacos 3.0 and older export no tags, so their absence keeps those that are stored. */
    private static Draft listed(String text, ConfigKey key, Map<String, String> item) {
        String type = ConfigOperator.type(item.getOrDefault("type", ""));
        String tags = item.get("configTags");
        return new Draft(
                text,
                type == null ? extension(key) : type,
                item.getOrDefault("encryptedDataKey", ""),
                item.getOrDefault("appName", ""),
                item.getOrDefault("desc", ""),
                tags == null ? null : ConfigOperator.tags(tags));
    }

    private static @Nullable String extension(ConfigKey key) {
        int dot = key.dataId().lastIndexOf('.');
        return dot < 0 ? null : ConfigOperator.type(key.dataId().substring(dot + 1));
    }

    private static boolean isVerdict(RegistryException refusal) {
        return refusal.code() == ErrorCode.INVALID_PARAMETER || refusal.code() == ErrorCode.MISSING_PARAMETER;
    }

    /** The files of an archive. Clutter stays packed unless it turns out to be an entry. */
    private static final class Unpacked {
        final NavigableMap<String, byte[]> files = new TreeMap<>();

        /** The files with the comment {@link #IS_ENTRY}. */
        final Set<String> marked = new HashSet<>();

        private final Map<String, ZipReader.File> clutter = new HashMap<>();
        private final ZipReader zip;
        private String root = "";
        private int bytes;

        Unpacked(byte[] archive) {
            zip = new ZipReader(archive);
            for (ZipReader.File file : zip.list(FILES_MAX)) {
                String name = file.name().replace('\\', '/').replaceFirst("^\\.?/", "");
                if (name.isEmpty() || name.endsWith("/")) {
                    continue;
                }
                if (file.comment().equals(IS_ENTRY)) {
                    marked.add(name);
                } else if (ArchiveLayout.isClutter(name)) {
                    clutter.put(name, file);
                    continue;
                }
                add(name, file);
            }
        }

        private void add(String name, ZipReader.File file) {
            byte[] content = zip.read(file, BYTES_MAX - bytes);
            bytes += name.length() + content.length;
            checkBytes(bytes);
            if (files.put(name, content) != null) {
                throw Fault.ZIP_TWICE.refusal(UntrustedText.sanitize(name), "twice in the archive", "once", name);
            }
        }

        /** Names the files from the root of the export, and moves the names of those outside it to {@code outside}. */
        void unwrap(List<String> outside) {
            // Packing an export again drops the comments, so one that has them is not wrapped.
            root = marked.isEmpty() ? ArchiveLayout.root(files.keySet()) : "";
            Map<String, byte[]> all = new TreeMap<>(files);
            files.clear();
            all.forEach((name, content) -> {
                if (name.startsWith(root)) {
                    files.put(name.substring(root.length()), content);
                } else {
                    outside.add(name);
                }
            });
        }

        /** Takes a name from the root. */
        void addIfClutter(String name) {
            ZipReader.File file = clutter.get(root + name);
            if (file != null) {
                add(name, file);
            }
        }
    }

    private static String take(Map<String, byte[]> files, ArchiveMetadata format) {
        byte[] content = files.remove(format.file);
        try {
            return content == null ? "" : text(content).replaceFirst("^\uFEFF", "");
        } catch (RegistryException e) {
            throw within(format.file, e);
        }
    }

    private static String text(byte[] content) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            throw Fault.NOT_UTF8.error(
                    "unreadable at byte " + bytes.position() + " (expected: text in UTF-8)", bytes.position());
        }
    }

    private static RegistryException within(String file, RegistryException refusal) {
        return Fault.at(file, refusal, UntrustedText.sanitize(file) + ": " + refusal.getMessage());
    }

    static void checkEntries(int count) {
        if (count > ENTRIES_MAX) {
            throw Fault.ARCHIVE_TOO_MANY.refusal(
                    "entries in the archive",
                    count,
                    "at most " + ENTRIES_MAX + "; split it by group or dataId",
                    ENTRIES_MAX);
        }
    }

    private static void checkBytes(int bytes) {
        if (bytes > BYTES_MAX) {
            throw Fault.ARCHIVE_TOO_LARGE.refusal(
                    "unpacked bytes of the archive",
                    "more than " + BYTES_MAX,
                    "at most that; split it by group or dataId",
                    BYTES_MAX);
        }
    }
}
