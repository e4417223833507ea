package io.registry.server.archive;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Tells an export from what file managers, systems and repositories add when it is unpacked and packed again. */
public final class ArchiveLayout {
    /** What its owner does not see, and would not want to have reported. */
    private static final Pattern CLUTTER = Pattern.compile(
            "(?:^|/)(?:(?:__MACOSX|\\.git|\\.svn|\\.hg|\\.idea|\\.vscode|@eaDir|\\$RECYCLE\\.BIN)/"
                    + "|(?:\\.DS_Store|Thumbs\\.db|desktop\\.ini)$)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern CONFIGURATION = Pattern.compile("(?i)\\.(?:ya?ml|json|properties|xml|toml)$");

    /** Files of repositories and editors, and all in a hidden directory. */
    private static final Pattern COMPANION =
            Pattern.compile("(?:^|/)(?:\\.git|\\.keep$|\\.editorconfig$|\\.[^/]*+/|\\._|\\.directory$|[~#]|\\.[~#]"
                    + "|(?:README|LICEN[CS]E|CHANGELOG|NOTICE)(?!" + CONFIGURATION.pattern() + ")"
                    + "(?:[._-][a-z_-]{2,5})?(?:\\.(?:md|txt|adoc|rst))?$)"
                    + "|(?:~|\\.(?:sw[op]|bak|orig)|:Zone\\.Identifier)$");

    /** Directories around an export; bounds the search for it. */
    private static final int WRAPPERS_MAX = 16;

    private ArchiveLayout() {}

    public static boolean isClutter(String path) {
        return CLUTTER.matcher(path).find();
    }

    /** Returns whether a file is no entry unless the metadata lists it. */
    public static boolean isCompanion(String path) {
        return COMPANION.matcher(path).find();
    }

    /** Returns whether an entry with this path would be taken for something else. */
    public static boolean isAmbiguous(String path) {
        return isClutter(path) || isCompanion(path) || isMetadata(path);
    }

    private static boolean isMetadata(String path) {
        return Arrays.stream(ArchiveMetadata.values()).anyMatch(format -> path.equals(directory(path) + format.file));
    }

    /** Returns the directory that holds the groups, with its slash; empty for the top of the archive. */
    public static String root(Collection<String> paths) {
        List<String> described = paths.stream()
                .filter(ArchiveLayout::isMetadata)
                .map(ArchiveLayout::directory)
                .distinct()
                .sorted(Comparator.comparingInt(String::length))
                .toList();
        if (described.isEmpty()) {
            return aroundGroups(paths.stream()
                    .filter(path -> path.contains("/") && !isCompanion(path))
                    .toList());
        }
        String root = described.get(0);
        for (String other : described) {
            if (!other.startsWith(root)) {
                throw Fault.TWO_EXPORTS.refusal(
                        "file",
                        "exports in " + UntrustedText.sanitize(root) + " and " + UntrustedText.sanitize(other),
                        "one export for each import",
                        root,
                        other);
            }
        }
        return root;
    }

    /** Descends while there is only one directory and it holds others, which a group does not. */
    private static String aroundGroups(List<String> paths) {
        String root = "";
        List<String> below = paths;
        for (int depth = 0; depth < WRAPPERS_MAX && !below.isEmpty(); depth++) {
            String first = below.get(0);
            String inner = first.substring(0, first.indexOf('/', root.length()) + 1);
            List<String> deeper = below.stream()
                    .filter(path -> path.indexOf('/', inner.length()) >= 0)
                    .toList();
            if (deeper.isEmpty() || !below.stream().allMatch(path -> path.startsWith(inner))) {
                break;
            }
            for (String path : below) {
                if (directory(path).equals(inner) && CONFIGURATION.matcher(path).find()) {
                    throw Fault.MIXED_DIRECTORY.refusal(
                            UntrustedText.sanitize(inner),
                            "has both " + UntrustedText.sanitize(path) + " and "
                                    + UntrustedText.sanitize(deeper.get(0)),
                            "a group with its entries, or a directory of groups",
                            inner);
                }
            }
            root = inner;
            below = deeper;
        }
        return root;
    }

    private static String directory(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }
}
