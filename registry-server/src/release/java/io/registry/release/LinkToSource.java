package io.registry.release;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Points the manual's links to files that the archive lacks at the tagged source. The build runs this file as a script,
 * with the archive's directory, the checkout, the repository's web address and the tag. Without the last two, each such
 * link becomes its text and the file's path.
 */
@NullMarked
record LinkToSource(Path archive, Path checkout, String address, String tag) {

    /** A relative link: its text, its path, and any anchor. */
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]*)\\]\\(([\\w./-]+)(#[^)]*|)\\)");

    public static void main(String[] args) throws IOException {
        boolean published = args.length > 2;
        LinkToSource links = new LinkToSource(
                Path.of(args[0]).normalize(), Path.of(args[1]), published ? args[2] : "", published ? args[3] : "");
        try (Stream<Path> files = Files.walk(links.archive)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                String linked = LINK.matcher(Files.readString(page))
                        .replaceAll(link -> Matcher.quoteReplacement(links.replacement(page, link)));
                Files.writeString(page, linked);
            }
        }
    }

    private String replacement(Path page, MatchResult link) {
        Path file = page.resolveSibling(link.group(2)).normalize();
        if (Files.exists(file)) {
            return link.group();
        }
        String path = archive.relativize(file).toString().replace(File.separatorChar, '/');
        if (address.isEmpty()) {
            return link.group(1) + " (source: `" + path + "`)";
        }
        String url = String.join("/", address, Files.isDirectory(checkout.resolve(path)) ? "tree" : "blob", tag, path);
        return "[" + link.group(1) + "](" + url + link.group(3) + ")";
    }
}
