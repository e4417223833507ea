package io.registry.server.cli.shell;

import io.registry.api.text.SavedText;
import io.registry.server.auth.KnownSecrets;
import io.registry.server.auth.NewPasswords;
import io.registry.server.remote.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Basic authentication. Without a password it calls anonymously, and asks for one at the first denial. */
public final class Passwords implements Credentials {

    /** Far more than a password may have. */
    private static final int FILE_BYTES_MAX = 1_024;

    private final Terminal terminal;
    private final String user;

    /** Lets one thread ask. */
    private final Lock renewing = new ReentrantLock();

    private volatile String password;
    private volatile boolean settled;

    Passwords(Terminal terminal, String user, String password) {
        this.terminal = terminal;
        this.user = user;
        this.password = password;
    }

    /** A password is never an argument, because all users of a machine can see a process's arguments. */
    public static String read(Terminal terminal, String variable, String user) throws CommandFailure {
        String password =
                terminal.variable(variable).isEmpty() ? terminal.askPassword(user) : terminal.variable(variable);
        if (password == null) {
            throw new CommandFailure(
                    "no password of " + user + " (expected: in the environment variable " + variable + ")");
        }
        return password;
    }

    /**
     * Returns a password that is to be set. It is read by the rules of the administrator's.
     *
     * @param file has it as its only line; {@code -} for standard input, or empty to ask twice
     */
    public static String readNew(Terminal terminal, String file, String user) throws UsageError, IOException {
        boolean asks =
                file.isEmpty() || (file.equals("-") && terminal.attached().contains(Terminal.Channel.IN));
        String source = asks ? "the new password" : "--password-file: " + file;
        String password = NewPasswords.trimmed(asks ? askTwice(terminal, user) : readFile(terminal, file));
        if (password.chars().anyMatch(c -> c == '\ufffd' || c == 0)) {
            throw new CommandFailure(source + ": has bytes that could not be decoded (expected: "
                    + (asks ? "the encoding of the locale)" : "UTF-8 or UTF-16)"));
        }
        Optional<String> finding = KnownSecrets.finding(password);
        if (finding.isPresent()) {
            throw new CommandFailure(source + ": " + finding.get() + " (expected: a password of your own)");
        }
        Optional<String> rule = NewPasswords.brokenRule(password);
        if (rule.isPresent()) {
            throw new CommandFailure(source + ": *** (expected: " + rule.get() + ")");
        }
        if (NewPasswords.hasInvisibleEnd(password)) {
            terminal.note("the new password begins or ends with an invisible character, which counts");
        }
        if (NewPasswords.hasQuotes(password)) {
            terminal.note("the new password has quotes or a comment, which count as part of it");
        }
        return password;
    }

    private static String readFile(Terminal terminal, String file) throws IOException {
        if (!file.equals("-") && Files.isDirectory(Path.of(file))) {
            throw new CommandFailure("--password-file: " + file + " is a directory (expected: a file)");
        }
        try (InputStream in = file.equals("-") ? terminal.in() : Files.newInputStream(Path.of(file))) {
            byte[] content = in.readNBytes(FILE_BYTES_MAX);
            String text = SavedText.of(content);
            if (content.length == FILE_BYTES_MAX
                    || NewPasswords.trimmed(text).lines().count() != 1) {
                throw new CommandFailure("--password-file: " + file + " (expected: one line with only the password)");
            }
            return text;
        }
    }

    private static String askTwice(Terminal terminal, String user) throws UsageError, CommandFailure {
        String password = terminal.askPassword(user + " (new)");
        if (password == null) {
            throw new UsageError(
                    "--password-file: missing (expected: a file or -, since there is no terminal to ask at)");
        }
        if (!password.equals(terminal.askPassword(user + " (again)"))) {
            throw new CommandFailure("the two passwords differ; nothing was changed");
        }
        return password;
    }

    @Override
    public String authorization() {
        return password.isEmpty()
                ? ""
                : "Basic "
                        + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String password() {
        return NewPasswords.trimmed(password);
    }

    @Override
    public void accepted() {
        if (!password.isEmpty()) {
            settled = true;
        }
    }

    @Override
    public boolean renew(String denied) throws InterruptedException {
        renewing.lockInterruptibly();
        try {
            if (!settled) {
                settled = true;
                // The server trims the password that it reads from the same variable, so this one is tried second.
                password = password.isEmpty() ? ask() : NewPasswords.trimmed(password);
            }
            return !denied.equals(authorization());
        } finally {
            renewing.unlock();
        }
    }

    private String ask() {
        String typed = terminal.askPassword(user);
        if (typed == null) {
            terminal.note("no password of " + user + " (expected: in the environment variable " + ServerOptions.PASSWORD
                    + ", or a token in " + ServerOptions.TOKEN + ")");
        }
        return typed == null ? "" : typed;
    }
}
