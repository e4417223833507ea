package io.registry.server.cli.config;

import io.registry.api.error.RegistryException;
import io.registry.api.text.SavedText;
import io.registry.server.archive.ArchiveLayout;
import io.registry.server.archive.ArchiveMetadata;
import io.registry.server.cli.shell.CommandFailure;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Entry;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files {@code GROUP/dataId} of a directory, with the details that the metadata of an export gives them. The files
 * of a directory that is one group have such names too.
 *
 * <p>If a pull could not write an entry, a comment in the metadata names it, and pruning spares it on every system. If
 * an older file has stayed and differs from that entry, it is refused unless it is a link, until the next pull or the
 * removal of the comment. On Windows and macOS, pruning also spares an entry if a file has its name in another case.
 */
final class Folder {

    private static final int METADATA_BYTES_MAX = 64 << 20;

    /** An archive skips fewer spellings, since exports without metadata may have such entries. */
    private static final Pattern README = Pattern.compile("(?i)/readme(?:[._-][a-z]{2}(?:[_-][a-z]+)?)?\\.md$");

    private static final Pattern LIKE_OWNED = Pattern.compile("(?i)(.*/)?[._]*own(e?d|s|er|ership)?(\\W.*)?");

    /** Begins a comment in the metadata that names an entry whose file the last pull could not write. */
    static final String NOT_WRITTEN = "# not written: ";

    /** By name, like {@link #errors}. */
    final SortedMap<String, Draft> drafts = new TreeMap<>();

    final SortedMap<String, String> errors = new TreeMap<>();
    final Set<String> skipped = new TreeSet<>();

    /** The drafts whose file the last pull could not replace. A link is not among them, since no pull writes one. */
    final Set<String> notReplaced = new TreeSet<>();

    /** Null for a folder of groups. */
    final @Nullable String onlyGroup;

    final Ownership ownership;

    private final Path directory;
    private final Path root;
    private final String namespace;
    private final Map<String, Map<String, String>> described;
    private final Map<String, String> applications;
    private final Set<String> notWritten;

    private Folder(Path directory, String namespace, @Nullable String onlyGroup) throws IOException {
        this.onlyGroup = onlyGroup;
        this.directory = directory;
        this.root = directory.toRealPath();
        this.namespace = namespace;
        this.ownership = ownership(directory, onlyGroup);
        String metadata = metadata(root, ArchiveMetadata.V2.file);
        this.described = items(metadata, onlyGroup);
        this.applications = ArchiveMetadata.applications(metadata(root, ArchiveMetadata.V1.file), count -> {});
        this.notWritten = metadata.lines()
                .filter(line -> line.startsWith(NOT_WRITTEN))
                .map(line -> line.substring(NOT_WRITTEN.length()).strip())
                .map(name -> onlyGroup == null ? name : onlyGroup + "/" + name.substring(name.indexOf('/') + 1))
                .collect(Collectors.toSet());
    }

    static Folder read(Path directory, String namespace, @Nullable String onlyGroup) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new CommandFailure(directory + ": no directory (expected: one with files " + layout(onlyGroup) + ")");
        }
        Folder folder = new Folder(directory, namespace, onlyGroup);
        if (onlyGroup == null) {
            folder.addGroups();
        } else {
            folder.addGroup(onlyGroup);
        }
        return folder;
    }

    /** The directory of one group follows the file of the folder around it, unless it has its own. */
    static Ownership ownership(Path directory, @Nullable String onlyGroup) throws IOException {
        if (hasOwned(directory)) {
            return parseOwned(directory, onlyGroup);
        }
        Path inner = belowOwned(directory);
        return onlyGroup == null || inner == null
                ? new Ownership(null, List.of(), List.of())
                : parseOwned(inner.resolveSibling(""), null)
                        .narrow(PortableNames.decode(String.valueOf(inner.getFileName())), onlyGroup);
    }

    private static boolean hasOwned(@Nullable Path directory) {
        return directory != null && Files.exists(directory.resolve(Ownership.FILE), LinkOption.NOFOLLOW_LINKS);
    }

    private static Ownership parseOwned(Path directory, @Nullable String onlyGroup) throws IOException {
        return Ownership.parse(
                directory.resolve(Ownership.FILE), metadata(directory.toRealPath(), Ownership.FILE), onlyGroup);
    }

    /** Returns the directory as it was named, or else where its link leads, if an {@code .owned} lies beside it. */
    private static @Nullable Path belowOwned(Path directory) throws IOException {
        Path named = directory.toAbsolutePath().normalize();
        return Stream.of(named, Files.exists(directory) ? directory.toRealPath() : named)
                .filter(each -> hasOwned(each.getParent()))
                .findFirst()
                .orElse(null);
    }

    /** Fails if a file was evidently meant to limit pruning, and would not. */
    void requireClearOwnership() throws IOException {
        Path inner = belowOwned(directory);
        boolean hasOwn = hasOwned(directory);
        // Either would go unread: that of the folder around a group, or one that was put beside its folder.
        if (inner != null && hasOwn == (onlyGroup != null)) {
            throw unread(inner.resolveSibling(Ownership.FILE));
        }
        for (String name :
                Stream.concat(skipped.stream(), drafts.keySet().stream()).toList()) {
            boolean mayBeMeant = !drafts.containsKey(name) || name.matches("(?i).*/_?owned(\\.txt)?");
            boolean misnamed = ownership.file() == null
                    && mayBeMeant
                    && LIKE_OWNED.matcher(name).matches();
            if ((misnamed || name.endsWith("/" + Ownership.FILE)) && !described.containsKey(name)) {
                throw unread(directory + "/" + (onlyGroup == null ? name : name.substring(onlyGroup.length() + 1)));
            }
        }
        Set<String> groups =
                drafts.values().stream().map(draft -> draft.key().group()).collect(Collectors.toSet());
        if (inner != null && !hasOwn) {
            parseOwned(inner.resolveSibling(""), null).requireEffect(groups);
        } else {
            ownership.requireEffect(groups);
        }
    }

    private CommandFailure unread(Object file) {
        return new CommandFailure(file + ": would not limit --prune (expected: one such file, as "
                + directory.resolve(Ownership.FILE) + ")");
    }

    static boolean isGenerated(String name) {
        String[] parts = name.split("/", 2);
        return parts.length == 2 && Dubbo.isGenerated(parts[0], parts[1]);
    }

    /** Returns whether an entry has no file, although it could have one here. */
    boolean lacks(ConfigKey key) {
        String name = Entry.name(key);
        boolean hasFile = drafts.containsKey(name) || skipped.contains(name) || errors.containsKey(name);
        return !hasFile
                && (onlyGroup == null || onlyGroup.equals(key.group()))
                && !ownership.excludes(name)
                && !isGenerated(name);
    }

    /**
     * For an entry without a file, returns whether the file could not be written. Either a pull has noted that, or a file
     * whose name differs only in case is in its place, as after a checkout on Windows or macOS.
     */
    boolean couldNotWrite(ConfigKey key) {
        File directory = onlyGroup == null ? new File(root.toFile(), PortableNames.encode(key.group())) : root.toFile();
        return notWritten.contains(Entry.name(key)) || new File(directory, PortableNames.encode(key.dataId())).isFile();
    }

    static String layout(@Nullable String onlyGroup) {
        return onlyGroup == null ? "GROUP/dataId" : "dataId";
    }

    /** Returns the items of a directory's metadata, by name. Those of one group may have been pulled from another. */
    static Map<String, Map<String, String>> described(Path root, @Nullable String onlyGroup) throws IOException {
        return items(metadata(root, ArchiveMetadata.V2.file), onlyGroup);
    }

    private static Map<String, Map<String, String>> items(String text, @Nullable String onlyGroup) throws IOException {
        Map<String, Map<String, String>> items = text.isEmpty() ? Map.of() : ArchiveMetadata.items(text, count -> {});
        if (onlyGroup == null) {
            return items;
        }
        if (items.values().stream().map(item -> item.get("group")).distinct().count() > 1) {
            throw new CommandFailure(ArchiveMetadata.V2.file + ": names several groups (expected: one, with --group)");
        }
        Map<String, Map<String, String>> renamed = new HashMap<>();
        for (Map<String, String> item : items.values()) {
            item.put("group", onlyGroup);
            renamed.put(onlyGroup + "/" + item.get("dataId"), item);
        }
        return renamed;
    }

    static boolean isMetadata(String name) {
        return name.equals(ArchiveMetadata.V2.file)
                || name.equals(ArchiveMetadata.V1.file)
                || name.equals(Ownership.FILE);
    }

    private static String metadata(Path root, String name) throws IOException {
        Path file = root.resolve(name);
        try {
            return Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                    ? SavedText.stripBom(Draft.read(inside(root, file), METADATA_BYTES_MAX))
                    : "";
        } catch (CommandFailure e) {
            throw new CommandFailure(name + ": " + e.getMessage());
        }
    }

    /** Returns whether a file is no entry unless the metadata lists it. A directory has a slash at its end. */
    static boolean isSkipped(String name) {
        return name.startsWith(".")
                || name.contains("/.")
                || name.endsWith("Icon\r")
                || README.matcher(name).find()
                || ArchiveLayout.isAmbiguous(name);
    }

    static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        }
    }

    /** Returns the group or data id that a file stands for. A directory has a slash at its end. */
    private static String nameOf(Path file) {
        return PortableNames.decode(String.valueOf(file.getFileName())) + (Files.isDirectory(file) ? "/" : "");
    }

    private void addGroup(String group) throws IOException {
        for (Path file : children(root)) {
            String name = group + "/" + nameOf(file);
            if (name.endsWith("/") && !isSkipped(name)) {
                errors.put(name, "a directory (expected: only files with --group; give each directory by itself)");
            } else if (!isMetadata(String.valueOf(file.getFileName()))) {
                add(name, file);
            }
        }
    }

    private void addGroups() throws IOException {
        List<String> strays = new ArrayList<>();
        for (Path group : children(root)) {
            String name = nameOf(group);
            if (name.endsWith("/") && !isSkipped(name)) {
                for (Path file : children(group)) {
                    add(name + nameOf(file), file);
                }
            } else if (!isMetadata(name)) {
                (isSkipped(name) ? skipped : strays).add(name);
            }
        }
        if (drafts.isEmpty()) {
            // This may be the directory of a group, and a pipeline would pass without having done anything.
            strays.forEach(name -> errors.put(
                    name, "in no group (expected: DIR/GROUP/dataId, or an option such as --group=DEFAULT_GROUP)"));
        } else {
            skipped.addAll(strays);
        }
    }

    private void add(String name, Path file) {
        if (isSkipped(name) && !described.containsKey(name)) {
            skipped.add(name);
            return;
        }
        if (ownership.excludes(name)) {
            errors.put(
                    name,
                    "not this folder's (expected: no such file, or a line in " + Ownership.FILE + " that claims it)");
            return;
        }
        try {
            Path real = inside(root, file);
            String text = Draft.read(real, Draft.BYTES_MAX);
            if (notWritten.contains(name) && real.equals(file)) {
                notReplaced.add(name);
            }
            String[] parts = name.split("/", 2);
            ConfigKey key = ConfigNames.key(namespace, parts[0], parts[1]);
            if (drafts.put(name, new Draft(key, text, details(key))) != null) {
                errors.put(name, "has two files (expected: only the one with the plain name, or the portable one)");
            }
        } catch (IOException e) {
            errors.put(name, CommandFailure.describe(e));
        } catch (RegistryException e) {
            errors.put(name, String.valueOf(e.getMessage()));
        }
    }

    /** A link in a pull request must not make a pipeline print or publish another file of its machine. */
    private static Path inside(Path root, Path file) throws IOException {
        Path real = file.toRealPath();
        if (!real.startsWith(root)) {
            throw new CommandFailure("a link that leads out of the folder (expected: a file inside it)");
        }
        // Kubernetes mounts a file as a link to the same path, with a directory in it whose name begins with two dots.
        Path target = root.relativize(real);
        for (int i = 0; i < target.getNameCount() - 1; i++) {
            if (target.getName(i).toString().startsWith("..")) {
                Path below = target.subpath(i + 1, target.getNameCount());
                target = i == 0 ? below : target.subpath(0, i).resolve(below);
                break;
            }
        }
        for (Path part : target) {
            if (part.toString().startsWith(".") && !target.equals(root.relativize(file))) {
                throw new CommandFailure("a link to a hidden file (expected: a file that is not hidden)");
            }
        }
        if (!Files.isRegularFile(real)) {
            throw new CommandFailure("no file (expected: DIR/GROUP/dataId, and nothing deeper)");
        }
        return real;
    }

    /** Spells them as the server stores them, so that they compare as equal afterwards. */
    private Map<String, String> details(ConfigKey key) {
        Map<String, String> details = new HashMap<>(described.getOrDefault(Entry.name(key), Map.of()));
        details.keySet().removeAll(Set.of("group", "dataId"));
        if (!applications.isEmpty()) {
            details.computeIfAbsent("appName", name -> applications.get(ArchiveMetadata.applicationKey(key)));
        }
        details.replaceAll((name, value) -> value.trim());
        details.computeIfPresent("type", (name, type) -> ConfigOperator.type(type));
        details.computeIfPresent("appName", (name, application) -> UntrustedText.sanitize(application));
        details.computeIfPresent("configTags", (name, tags) -> String.join(",", ConfigOperator.tags(tags)));
        return details;
    }
}
