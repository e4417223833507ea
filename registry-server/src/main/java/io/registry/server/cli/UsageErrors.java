package io.registry.server.cli;

import io.registry.server.cli.shell.UsageError;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Says what is wrong with a command line. Unlike picocli's messages, these quote no value, which may be a password. */
final class UsageErrors {

    private UsageErrors() {}

    static String describe(ParameterException error, List<String> words) {
        CommandSpec command = error.getCommandLine().getCommandSpec();
        OptionSpec withoutValue = followedByOption(command, words);
        if (withoutValue != null) {
            return missing(withoutValue);
        }
        if (error instanceof CommandLine.UnmatchedArgumentException unmatched) {
            String argument = unmatched.getUnmatched().get(0);
            if (!command.subcommands().isEmpty()) {
                List<String> similar = argument.startsWith("-") ? List.of() : unmatched.getSuggestions();
                return noCommand(command) + (similar.isEmpty() ? "" : ". Did you mean \"" + similar.get(0) + "\"?");
            }
            if (argument.startsWith("-") && argument.length() > 1) {
                String name = argument.replaceFirst("(?s)^(--[\\w.-]*|-.).*", "$1");
                List<String> known = command.options().stream()
                        .filter(option -> !option.usageHelp())
                        .map(OptionSpec::longestName)
                        .toList();
                return name + ": unknown option (expected: " + (known.isEmpty() ? "none" : String.join(" or ", known))
                        + ")";
            }
            String operands = command.positionalParameters().stream()
                    .map(ArgSpec::paramLabel)
                    .collect(Collectors.joining(" "));
            return "unexpected argument (expected: only " + (operands.isEmpty() ? "options" : operands) + ")";
        }
        if (error instanceof CommandLine.MissingParameterException missing) {
            return missing(missing.getMissing().get(0));
        }
        if (error instanceof CommandLine.OverwrittenOptionException twice) {
            return name(twice.getOverwritten()) + ": given twice (expected: once)";
        }
        ArgSpec argument = error.getArgSpec();
        if (argument == null) {
            return "an option has a value that it does not take";
        }
        return name(argument)
                + (argument.type() == boolean.class
                        ? ": has a value (expected: none)"
                        : ": malformed (expected: " + kind(argument) + ")");
    }

    static String noCommand(CommandSpec group) {
        return "no such command (expected: "
                + (group.parent() == null
                        ? "one that \"registry help\" lists"
                        : String.join(" or ", group.subcommands().keySet()))
                + ")";
    }

    /** Refuses what picocli accepts: the empty value of an unset shell variable, and an option in place of a value. */
    static void check(ParseResult parsed) throws UsageError {
        List<String> words = parsed.originalArgs();
        OptionSpec withoutValue = followedByOption(parsed.commandSpec(), words);
        if (withoutValue != null) {
            throw new UsageError(missing(withoutValue));
        }
        for (ArgSpec argument : parsed.matchedArgs()) {
            if (argument.type() == boolean.class) {
                // A lambda of this class in a command's usual path would keep picocli's options out of the class
                // archive.
                for (String word : words) {
                    if (word.startsWith(name(argument) + "=")) {
                        throw new UsageError(name(argument) + ": has a value (expected: none)");
                    }
                }
                continue;
            }
            for (String value : argument.originalStringValues()) {
                if (value.isBlank()) {
                    throw new UsageError(missing(argument));
                }
                // The JVM has replaced the bytes that the locale cannot decode.
                if (value.indexOf('\ufffd') >= 0) {
                    throw new UsageError(name(argument)
                            + ": unreadable characters (expected: a locale that has them, such as LC_ALL=C.UTF-8)");
                }
            }
        }
    }

    /** Returns the first option that has another option in place of its value. A value behind "=" may be any text. */
    private static @Nullable OptionSpec followedByOption(CommandSpec command, List<String> words) {
        Map<String, OptionSpec> options = command.optionsMap();
        for (int at = 0; at + 1 < words.size() && !words.get(at).equals("--"); at++) {
            OptionSpec option = options.get(words.get(at));
            String next = words.get(at + 1);
            String shortName = next.substring(0, Math.min(2, next.length()));
            if (option != null
                    && option.type() != boolean.class
                    && (next.matches("--[a-z].*") || options.containsKey(shortName))) {
                return option;
            }
        }
        return null;
    }

    private static String missing(ArgSpec argument) {
        return name(argument)
                + (argument.isOption()
                        ? ": no value (expected: " + name(argument) + "=VALUE)"
                        : ": missing (expected: " + kind(argument) + ")");
    }

    private static String kind(ArgSpec argument) {
        return argument.type() == Path.class ? "one path" : argument.type() == long.class ? "a number" : "one value";
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }
}
