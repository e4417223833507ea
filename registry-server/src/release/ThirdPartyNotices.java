import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/**
 * Lists the libraries that a jar bundles with the licences that their poms declare, followed by every licence and
 * notice file that they carry, and those that we keep for libraries that leave theirs out. Fails for a library with no
 * text, unless it has our own licence. The build runs this file as a script, with a heading, a class path from Maven,
 * the directory of the kept texts and the file to write. It lists the whole class path, unless the server's jar follows.
 *
 * <p>If a library leaves its licence or {@code NOTICE} out of its jar, copy the text from its sources to
 * {@code licences/NAME.txt}, which covers {@code NAME-*.jar}. Check this yourself for a library under Apache 2.0.
 */
final class ThirdPartyNotices {

    private static final Pattern LIBRARY = Pattern.compile("BOOT-INF/lib/((?!registry-).+\\.jar)");
    private static final Pattern CONSOLE = Pattern.compile("BOOT-INF/classes/console/lib/([^/]+)/(.+)");
    private static final Pattern LEGAL = Pattern.compile("(?i).*(licen[sc]e|notice|copying)[^/]*(?<!\\.class)");
    private static final Pattern APACHE_2 = Pattern.compile("Apache.*2\\.0");

    private final Map<String, Path> classPath = new TreeMap<>();
    private final Map<String, List<String>> licencesByLibrary = new TreeMap<>();
    private final Map<String, List<String>> placesByText = new LinkedHashMap<>();
    private final Set<String> librariesWithText = new HashSet<>();

    public static void main(String[] args) throws Exception {
        ThirdPartyNotices notices = new ThirdPartyNotices();
        for (String each : args[1].split(File.pathSeparator)) {
            notices.classPath.put(Path.of(each).getFileName().toString(), Path.of(each));
        }
        boolean server = args.length > 4;
        if (server) {
            notices.readServer(args[4]);
        } else {
            notices.readClassPath();
        }
        notices.readKept(Path.of(args[2]), server);
        notices.referToOurLicence();
        Files.writeString(Path.of(args[3]), notices.text(args[0]));
    }

    private void readClassPath() throws Exception {
        for (Map.Entry<String, Path> library : classPath.entrySet()) {
            licencesByLibrary.put(library.getKey(), declaredBy(library.getValue()));
            readLibrary(library.getKey(), new ZipInputStream(Files.newInputStream(library.getValue())));
        }
    }

    private void readServer(String server) throws Exception {
        try (ZipFile jar = new ZipFile(server)) {
            List<String> names = new ArrayList<>(jar.stream().map(ZipEntry::getName).toList());
            Collections.sort(names);
            for (String name : names) {
                Matcher library = LIBRARY.matcher(name);
                Matcher console = CONSOLE.matcher(name);
                if (library.matches()) {
                    Path file = classPath.get(library.group(1));
                    // Spring Boot's plugin adds a library of its own, which has no pom here.
                    licencesByLibrary.put(library.group(1), file == null ? new ArrayList<>() : declaredBy(file));
                    readLibrary(library.group(1), new ZipInputStream(jar.getInputStream(jar.getEntry(name))));
                } else if (console.matches()) {
                    String shown = console.group(1) + " (console)";
                    licencesByLibrary.putIfAbsent(shown, new ArrayList<>());
                    if (LEGAL.matcher(name).matches()) {
                        add(shown, console.group(2), jar.getInputStream(jar.getEntry(name)).readAllBytes());
                    }
                }
            }
        }
    }

    private void readLibrary(String library, ZipInputStream in) throws IOException {
        try (in) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (LEGAL.matcher(entry.getName()).matches()) {
                    add(library, entry.getName(), in.readAllBytes());
                }
            }
        }
    }

    /** {@code NAME.txt} belongs to every library whose file's name starts with {@code NAME-}. */
    private void readKept(Path directory, boolean usesAll) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                String prefix = name.replaceFirst("\\.txt$", "-");
                List<String> libraries = licencesByLibrary.keySet().stream()
                        .filter(library -> library.startsWith(prefix))
                        .toList();
                if (usesAll && libraries.isEmpty()) {
                    throw new IllegalStateException(file + ": unused (expected: a library " + prefix + "*.jar)");
                }
                for (String library : libraries) {
                    add(library, name, Files.readAllBytes(file));
                }
            }
        }
    }

    private void referToOurLicence() {
        licencesByLibrary.forEach((library, licences) -> {
            if (licences.stream().anyMatch(APACHE_2.asPredicate())) {
                licences.add("See the file LICENSE beside this one");
            } else if (!librariesWithText.contains(library)) {
                throw new IllegalStateException(library + ": no text for " + licences
                        + " (expected: a licence file in the jar, or in src/release/licences)");
            }
        });
    }

    private void add(String library, String file, byte[] content) {
        String text = new String(content, UTF_8).replace("\r\n", "\n").strip();
        placesByText.computeIfAbsent(text, any -> new ArrayList<>()).add(library + ": " + file);
        licencesByLibrary.get(library).add("See " + file + " below");
        librariesWithText.add(library);
    }

    /** Returns the licences in the pom beside a jar of a Maven repository, or in the nearest parent that has any. */
    private static List<String> declaredBy(Path jar) throws Exception {
        Element pom = parse(jar.resolveSibling(jar.getFileName().toString().replaceFirst("jar$", "pom")));
        String group = value(pom, "groupId");
        if (group.isEmpty()) {
            group = value(children(pom, "parent").get(0), "groupId");
        }
        // Up from the directories of the version, the artifact and each part of the group.
        Path repository = jar.getParent().resolve("../".repeat(2 + group.split("\\.").length));
        while (children(pom, "licenses").isEmpty() && !children(pom, "parent").isEmpty()) {
            Element parent = children(pom, "parent").get(0);
            String artifact = value(parent, "artifactId");
            String version = value(parent, "version");
            pom = parse(repository.resolve(Path.of(
                    value(parent, "groupId").replace('.', '/'), artifact, version, artifact + "-" + version + ".pom")));
        }
        List<String> declared = new ArrayList<>();
        for (Element licences : children(pom, "licenses")) {
            for (Element licence : children(licences, "license")) {
                declared.add((value(licence, "name") + " " + value(licence, "url")).strip());
            }
        }
        return declared;
    }

    private String text(String heading) {
        StringBuilder out = new StringBuilder(heading).append('\n');
        licencesByLibrary.forEach((library, licences) -> {
            out.append('\n').append(library).append('\n');
            licences.forEach(licence -> out.append("    ").append(licence).append('\n'));
        });
        String rule = "=".repeat(79);
        placesByText.forEach((text, places) ->
                out.append(String.join("\n", "", rule, String.join("\n", places), rule, "", text, "")));
        return out.toString();
    }

    private static Element parse(Path pom) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(pom.toFile())
                .getDocumentElement();
    }

    private static String value(Element parent, String name) {
        List<Element> found = children(parent, name);
        return found.isEmpty() ? "" : found.get(0).getTextContent().strip();
    }

    private static List<Element> children(Element parent, String name) {
        List<Element> found = new ArrayList<>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element && element.getTagName().equals(name)) {
                found.add(element);
            }
        }
        return found;
    }
}
