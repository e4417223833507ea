package io.registry.server.cli.shell;

import io.registry.client.cache.OwnerOnly;
import io.registry.server.remote.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The user's private file of contexts and logins. A login belongs to the addresses that it was made for and not to a
 * context, so it reaches no other server, and the contexts of one server share it.
 */
public final class ContextFile {

    private static final String PRIVATE = "rw-------";

    @FunctionalInterface
    public interface Change {
        void make(ContextFile file) throws UsageError, IOException;
    }

    private final ObjectNode root;

    private ContextFile(ObjectNode root) {
        this.root = root;
    }

    /** Only the environment says where it is, so a test finds none unless it names one. */
    private static Optional<Path> path(Terminal terminal) {
        String home = terminal.variable("HOME");
        return Stream.of(
                        terminal.variable("XDG_CONFIG_HOME"),
                        Terminal.WINDOWS ? terminal.variable("APPDATA") : home.isEmpty() ? "" : home + "/.config")
                .filter(directory -> !directory.isEmpty())
                .findFirst()
                .map(directory -> Path.of(directory, "registry", "contexts.json"));
    }

    /** An absent file is like an empty one. */
    public static ContextFile read(Terminal terminal) throws IOException {
        Path file = path(terminal).filter(Files::exists).orElse(null);
        if (file == null) {
            return new ContextFile(JsonNodeFactory.instance.objectNode());
        }
        if (Terminal.WINDOWS) {
            OwnerOnly.restrict(file, PRIVATE);
        } else if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                .endsWith("------")) {
            throw new CommandFailure(file + ": open to other users, who may have its logins (expected: chmod 600)");
        }
        try {
            if (Json.parse(Files.readAllBytes(file)) instanceof ObjectNode root
                    && (root.path("contexts").isObject() && root.path("logins").isArray())) {
                for (var context : root.path("contexts").properties()) {
                    if (Json.text(context.getValue(), "server").isBlank()) {
                        throw new CommandFailure(file + ": the context " + context.getKey()
                                + " has no address (expected: one in server)");
                    }
                }
                return new ContextFile(root);
            }
        } catch (JacksonException e) {
            // Its message may quote a token.
        }
        throw new CommandFailure(file + ": malformed (expected: as the commands wrote it; delete it to begin anew)");
    }

    /** Replaces the file as a whole. Commands that run at the same time take turns. */
    public static void change(Terminal terminal, Change change) throws UsageError, IOException {
        Path file = path(terminal)
                .orElseThrow(() -> new CommandFailure("no home directory (expected: one in XDG_CONFIG_HOME)"));
        Path directory = Files.createDirectories(file.toAbsolutePath().getParent());
        OwnerOnly.restrict(directory, "rwx------");
        Path unfinished = Files.createTempFile(directory, null, ".unfinished");
        try (FileChannel turn =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            var unused = turn.lock();
            ContextFile changed = read(terminal);
            changed.contexts();
            changed.root.withArrayProperty("logins");
            change.make(changed);
            OwnerOnly.restrict(unfinished, PRIVATE);
            Files.writeString(unfinished, changed.root + "\n", StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /** Returns the contexts by name, each with {@code server}, {@code namespaceId} and {@code caFile}. */
    public ObjectNode contexts() {
        return root.withObjectProperty("contexts");
    }

    /** {@code source} is the argument or variable that has the name. */
    public JsonNode context(String source, String name) throws UsageError {
        if (!contexts().has(name)) {
            throw new UsageError(source + ": " + name + " (expected: a context that \"registry context list\" shows)");
        }
        return contexts().get(name);
    }

    /** Returns the empty text if there is none. */
    public String current() {
        return Json.text(root, "current");
    }

    public void use(String name) {
        root.put("current", name);
    }

    /** Returns the login that was made for all these addresses. */
    public @Nullable RememberedLogin login(List<URI> addresses) {
        return root.path("logins")
                .valueStream()
                .filter(login -> servers(login).containsAll(texts(addresses)))
                .map(login -> new RememberedLogin(
                        Json.text(login, "username"),
                        Json.text(login, "token"),
                        login.path("expiresAtMillis").asLong(0)))
                .findFirst()
                .orElse(null);
    }

    public void remember(List<URI> addresses, RememberedLogin login) {
        forget(addresses);
        ObjectNode stored = root.withArrayProperty("logins")
                .addObject()
                .put("username", login.user())
                .put("token", login.token())
                .put("expiresAtMillis", login.expiresAtMillis());
        texts(addresses).forEach(stored.putArray("servers")::add);
    }

    /** Returns whether any of the addresses had a login. */
    public boolean forget(List<URI> addresses) {
        int before = root.path("logins").size();
        root.withArrayProperty("logins").removeIf(login -> !Collections.disjoint(servers(login), texts(addresses)));
        return root.path("logins").size() < before;
    }

    private static List<String> servers(JsonNode login) {
        return login.path("servers")
                .valueStream()
                .map(each -> each.asString(""))
                .toList();
    }

    private static List<String> texts(List<URI> addresses) {
        return addresses.stream().map(URI::toString).toList();
    }
}
