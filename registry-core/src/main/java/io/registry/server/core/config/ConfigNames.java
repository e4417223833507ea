package io.registry.server.core.config;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import java.util.Set;

/** Validates configuration keys. Error messages start with the text that Nacos clients know. */
public final class ConfigNames {

    private static final int DATA_ID_MAX = 256;
    private static final int GROUP_MAX = 128;
    private static final int NAMESPACE_MAX = 64;
    private static final Set<String> DOTS = Set.of(".", "..");

    /** How many characters of an invalid value an error message quotes. */
    private static final int SHOWN_MAX = 64;

    private ConfigNames() {}

    /** Throws {@link RegistryException} if a name is missing or invalid. */
    public static ConfigKey key(String namespace, String group, String dataId) {
        check(Fault.DATA_ID, "dataId", dataId, "-_:.", DATA_ID_MAX, "letters, digits, -, _, : and .");
        check(Fault.GROUP_NAME, "group", group, "-_:.", GROUP_MAX, "letters, digits, -, _, : and .");
        ConfigKey key = new ConfigKey(namespace(namespace), group, dataId);
        if (dataId.isEmpty() || group.isEmpty()) {
            throw Fault.REQUIRED.error(
                    (dataId.isEmpty() ? "dataId" : "group") + ": missing (expected: the name of an entry)",
                    dataId.isEmpty() ? "dataId" : "group");
        }
        return key;
    }

    /** Returns whether a name cannot be that of a file. Earlier releases have stored such entries. */
    public static boolean isDots(ConfigKey key) {
        return DOTS.contains(key.group()) || DOTS.contains(key.dataId());
    }

    /** Returns its argument, or throws {@link RegistryException} if that is invalid. */
    public static String namespace(String namespace) {
        return namespace("namespaceId/tenant", namespace);
    }

    /** Like the other form, for a parameter of another name. */
    public static String namespace(String parameter, String namespace) {
        check(Fault.NAMESPACE_ID, parameter, namespace, "-_", NAMESPACE_MAX, "letters, digits, - and _");
        return namespace;
    }

    private static void check(Fault kind, String name, String value, String signs, int max, String rule) {
        if (value.length() > max) {
            throw illegal(kind, name, "the param length should not exceed " + max + ". It has " + value.length() + ".");
        }
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (!(c < 128 && Character.isLetterOrDigit(c)) && signs.indexOf(c) < 0) {
                String shown = UntrustedText.truncate(value, SHOWN_MAX) + " (expected: " + rule + ")";
                throw illegal(kind, name, "illegal characters should not appear in the param. It is " + shown);
            }
        }
    }

    private static RegistryException illegal(Fault kind, String name, String why) {
        return kind.error("Param '" + name + "' is illegal, " + why);
    }
}
