package io.registry.server.cli.shell;

import io.registry.api.text.SavedText;
import io.registry.server.remote.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Basic authentication. Without a password it calls anonymously, and asks for one at the first denial. */
public final class Passwords implements Credentials {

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

    /** The server trims the password that it reads from the same variable, so this one is tried second. */
    public static String trimmed(String password) {
        return SavedText.stripBom(password).trim();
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
        return trimmed(password);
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
                password = password.isEmpty() ? ask() : trimmed(password);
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
