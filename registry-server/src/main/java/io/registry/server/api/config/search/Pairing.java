package io.registry.server.api.config.search;

import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import org.jspecify.annotations.Nullable;

/**
 * Which entries a comparison pairs. Both sides are patterns of keys. Where their groups or data ids differ, an asterisk
 * stands for the same text in both.
 */
record Pairing(ConfigKey here, ConfigKey there) {

    static final Param<String> GROUP = Param.text("otherGroupName", "The group to compare groupName with.");
    static final Param<String> DATA_ID = Param.text(
            "otherDataId", "The name to compare dataId with. If that has a *, this has one for the same text.");

    /** The longest data id. Each row of a comparison can repeat the name. */
    private static final int NAME_MAX = 256;

    /** Pairs equal names. */
    static Pairing of(ConfigKey scope, String otherNamespace) {
        return new Pairing(
                new ConfigKey(ConfigNames.namespace(scope.namespace()), scope.group(), scope.dataId()),
                new ConfigKey(otherNamespace, scope.group(), scope.dataId()));
    }

    Pairing renamed(Params params) {
        return new Pairing(
                here,
                new ConfigKey(
                        there.namespace(), other(params, GROUP, here.group()), other(params, DATA_ID, here.dataId())));
    }

    private static String other(Params params, Param<String> param, String pattern) {
        String other = params.get(param);
        if (other != null && other.length() > NAME_MAX) {
            throw param.refusal(other, "at most " + NAME_MAX + " characters");
        }
        if (other != null && (asterisks(other) > 1 || asterisks(other) != asterisks(pattern))) {
            throw param.refusal(other, "as many * as in " + pattern + ", which it is paired with, and at most one");
        }
        return other == null ? pattern : other;
    }

    private static long asterisks(String pattern) {
        return pattern.chars().filter(c -> c == '*').count();
    }

    boolean keepsNames() {
        return here.group().equals(there.group()) && here.dataId().equals(there.dataId());
    }

    Pairing reversed() {
        return new Pairing(there, here);
    }

    /** Returns the key on the other side, or null if the key is not of this side. */
    @Nullable
    ConfigKey counterpart(ConfigKey key) {
        String group = rename(key.group(), here.group(), there.group());
        String dataId = rename(key.dataId(), here.dataId(), there.dataId());
        return group == null || dataId == null ? null : new ConfigKey(there.namespace(), group, dataId);
    }

    private static @Nullable String rename(String name, String from, String to) {
        int star = from.indexOf('*');
        if (from.equals(to) || star < 0) {
            return from.equals(to) ? name : name.equals(from) ? to : null;
        }
        int end = name.length() - (from.length() - star - 1);
        return end >= star && name.startsWith(from.substring(0, star)) && name.endsWith(from.substring(star + 1))
                ? to.replace("*", name.substring(star, end))
                : null;
    }
}
