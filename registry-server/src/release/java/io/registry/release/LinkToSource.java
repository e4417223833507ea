package io.registry.release;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Points the manual's links to files that the archive lacks at the tagged source. The build runs this file as a script,
 * with the archive's directory, the checkout, the repository's web address and the tag.
 */
@NullMarked
record LinkToSource(Path archive, Path checkout, String address, String tag) {

    /** The path of a relative link, without its anchor. */
    private static final Pattern LINK = Pattern.compile("(?<=\\]\\()[\\w./-]+(?=[)#])");

    public static void main(String[] args) throws IOException {
        LinkToSource links = new LinkToSource(Path.of(args[0]).normalize(), Path.of(args[1]), args[2], args[3]);
        try (Stream<Path> files = Files.walk(links.archive)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                String linked = LINK.matcher(Files.readString(page))
                        .replaceAll(link -> Matcher.quoteReplacement(links.target(page, link.group())));
                Files.writeString(page, linked);
            }
        }
    }

    private String target(Path page, String link) {
        Path file = page.resolveSibling(link).normalize();
        if (Files.exists(file)) {
            return link;
        }
        String path = archive.relativize(file).toString().replace(File.separatorChar, '/');
        return String.join("/", address, Files.isDirectory(checkout.resolve(path)) ? "tree" : "blob", tag, path);
    }
}
