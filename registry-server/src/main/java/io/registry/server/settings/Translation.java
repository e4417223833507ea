package io.registry.server.settings;

import io.registry.api.text.TypedText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The variables of Nacos, and the settings that {@link NacosVariables} has made of them so far. A refusal
 * does not end the work: {@link NacosRefusals} fails the start with all of them.
 *
 * <p><b>Threading</b>: one thread, at the start.
 */
final class Translation {

    /** {@code origin} names the variables or the file that the operator has set. */
    record Value(String text, String origin) {}

    private final Map<String, String> variables;
    private final Function<String, @Nullable String> ours;
    private final Map<String, Value> settings = new LinkedHashMap<>();
    private final Set<String> used = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final Set<String> refusals = new LinkedHashSet<>();

    /** {@code ours} returns what the operator has given for a setting of this server. */
    Translation(Map<String, String> variables, Function<String, @Nullable String> ours) {
        this.variables = variables;
        this.ours = ours;
    }

    /** Returns an empty text if the variable is not set, or if Kubernetes has set it to describe a service. */
    String peek(String variable) {
        String value = TypedText.strip(variables.getOrDefault(variable, ""));
        return Settings.isServiceLink(variable, value) ? "" : value;
    }

    /** Returns the names of the variables, and those of Nacos's properties among the arguments and the like. */
    Stream<String> names() {
        return variables.keySet().stream().sorted();
    }

    /** Unlike {@link #has}, this also sees a variable that Kubernetes may have set. */
    boolean isBlank(String variable) {
        return variables.getOrDefault(variable, "").isBlank();
    }

    boolean has(String variable) {
        return !peek(variable).isEmpty();
    }

    /** Like {@link #peek}, for a variable that has an effect and so needs no warning. */
    String take(String variable) {
        used.add(variable);
        return peek(variable);
    }

    /** Notes that a value has an effect, and returns it. */
    Value take(Value value) {
        used.add(value.origin());
        return value;
    }

    /** Takes the spellings that Spring takes in Nacos. Another one is refused, and counts as on until the start fails. */
    boolean isOn(Value value) {
        String text = TypedText.unquoted(value.text()).toLowerCase(Locale.ROOT);
        if (!text.matches("true|on|yes|1|false|off|no|0")) {
            refuse(value, "true or false");
        }
        return !text.matches("false|off|no|0");
    }

    boolean isOurs(String setting) {
        return ours.apply(setting) != null;
    }

    /** Returns the value that applies so far; empty if there is none. */
    String value(String setting) {
        Value translated = settings.get(setting);
        String given = translated == null ? ours.apply(setting) : translated.text();
        return given == null ? "" : given;
    }

    /** Gives a setting a value, unless the operator has set the setting itself. */
    void offer(String setting, Value value) {
        if (!isOurs(setting)) {
            settings.put(setting, take(value));
        }
    }

    /** Like {@link #offer}, for a time that Nacos counts in seconds. */
    void offerSeconds(String setting, Value value) {
        if (value.text().matches("\\d+")) {
            offer(setting, new Value(value.text() + "s", value.origin()));
        } else if (!isOurs(setting)) {
            refuse(value, "a number of seconds");
        }
    }

    /** Overrides even what the operator has set. */
    void set(String setting, String value, String origin) {
        settings.put(setting, new Value(value, origin));
    }

    void warn(String line) {
        warnings.add(line);
    }

    void refuse(String error) {
        refusals.add(error);
    }

    /** Refuses a value that is no secret. */
    void refuse(Value value, String rule) {
        refuse(value.origin() + ": " + Settings.shown(value.text()) + " (expected: " + rule + ")");
    }

    /** Refuses a variable that holds no secret. */
    void refuse(String variable, String rule) {
        refuse(new Value(peek(variable), variable), rule);
    }

    /** An error that the step throws becomes a refusal. */
    void attempt(Runnable step) {
        try {
            step.run();
        } catch (StartupException e) {
            refuse(Objects.requireNonNull(e.getMessage()));
        }
    }

    Set<String> refusals() {
        return refusals;
    }

    Map<String, Value> settings() {
        return settings;
    }

    Set<String> used() {
        return used;
    }

    List<String> warnings() {
        return warnings;
    }
}
