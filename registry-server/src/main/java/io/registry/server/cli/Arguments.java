package io.registry.server.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The arguments after a command's name. An option's value follows after {@code =} or as the next argument. */
final class Arguments {

    private final Map<String, String> given = new HashMap<>();
    private final List<String> operands = new ArrayList<>();

    /**
     * Parses the arguments of the command {@code args[0]}.
     *
     * @param options the names that take a value
     * @param flags the names that take none
     */
    Arguments(String[] args, List<String> options, List<String> flags) throws UsageError {
        int next = 1;
        while (next < args.length) {
            String argument = args[next++];
            if (!argument.startsWith("-")) {
                operands.add(argument);
                continue;
            }
            String[] parts = argument.split("=", 2);
            String name = parts[0];
            String value = parts.length == 2 ? parts[1].strip() : "";
            if (options.contains(name)) {
                if (parts.length == 1 && next < args.length && !args[next].startsWith("-")) {
                    value = args[next++].strip();
                }
                if (value.isEmpty()) {
                    throw new UsageError(name + ": no value (expected: " + name + "=VALUE)");
                }
            } else if (!flags.contains(name)) {
                throw unknown(name, options, flags);
            } else if (parts.length == 2) {
                throw new UsageError(name + ": has a value (expected: none)");
            }
            if (given.put(name, value) != null) {
                throw new UsageError(name + ": given twice (expected: once)");
            }
        }
    }

    /** Leaves out the value, which may be a password. */
    private static UsageError unknown(String name, List<String> options, List<String> flags) {
        List<String> known = new ArrayList<>(options);
        known.addAll(flags);
        return new UsageError(
                name + ": unknown option (expected: " + (known.isEmpty() ? "none" : String.join(" or ", known)) + ")");
    }

    String option(String name, String otherwise) {
        return given.getOrDefault(name, otherwise);
    }

    boolean has(String flag) {
        return given.containsKey(flag);
    }

    void requireNoOperand() throws UsageError {
        if (!operands.isEmpty()) {
            throw new UsageError(operands.get(0) + ": unexpected argument (expected: only options)");
        }
    }

    /** Returns the only operand, which the usage text calls {@code name}. */
    Path path(String name) throws UsageError {
        if (operands.size() != 1 || operands.get(0).isEmpty()) {
            String found = operands.size() > 1 ? String.join(", ", operands) : "missing";
            throw new UsageError(name + ": " + found + " (expected: one path)");
        }
        try {
            return Path.of(operands.get(0));
        } catch (InvalidPathException e) {
            throw new UsageError(name + ": " + operands.get(0) + " (expected: a path; " + e.getReason() + ")");
        }
    }
}
