package io.registry.server.settings;

import static io.registry.server.settings.LoginSourceSettings.GROUP_ROLES;
import static io.registry.server.settings.LoginSourceSettings.LDAP;
import static io.registry.server.settings.LoginSourceSettings.OIDC;

import io.registry.server.core.model.account.Account;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Translates the properties of Nacos's LDAP and OIDC plug-ins. As there, they count only for the selected plug-in. They
 * come from arguments and variables, from {@code JAVA_OPT}, or from Nacos's files, in this order.
 */
final class NacosLoginSources {

    static final String TYPE = "NACOS_AUTH_SYSTEM_TYPE";

    private static final Pattern OPTION = Pattern.compile("(?:-D|--)(nacos\\.[\\w.-]+)=(\"[^\"]*\"|'[^']*'|\\S*)");

    private final Translation nacos;

    /** By {@link #key}. */
    private final Map<String, Translation.Value> properties = new HashMap<>();

    /** {@code machine} is null where Nacos's files do not count. */
    NacosLoginSources(Translation nacos, @Nullable Machine machine) {
        this.nacos = nacos;
        if (machine != null) {
            NacosVariables.PROPERTY_FILES.forEach(file -> addFile(file, machine.read(file)));
        }
        for (String variable : List.of("JAVA_OPT", "JAVA_OPT_EXT")) {
            OPTION.matcher(nacos.peek(variable))
                    .results()
                    .forEach(option -> add(
                            option.group(1),
                            option.group(2).replaceFirst("^([\"'])(.*)\\1$", "$2"),
                            " in " + variable));
        }
        nacos.names().forEach(name -> add(name, nacos.peek(name), ""));
    }

    private void addFile(String file, String text) {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            nacos.warn(file + ": " + e.getMessage() + " (expected: a file of properties)");
        }
        lines.stringPropertyNames()
                .forEach(name -> add(name, lines.getProperty(name).strip(), " in " + file));
    }

    private void add(String name, String value, String place) {
        // Nacos's sample has an unused template "userdn" beside the account "userDn".
        if (!value.isEmpty() && !(key(name).endsWith("userdn") && value.contains("{0}"))) {
            properties.put(key(name), new Translation.Value(value, name + place));
        }
    }

    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }

    void translate() {
        find("nacos.plugin.auth.type", "nacos.core.auth.system.type", TYPE).ifPresent(type -> {
            if ((type.text().equalsIgnoreCase("ldap") && ldap()) || (type.text().equalsIgnoreCase("oidc") && oidc())) {
                nacos.take(type.origin());
                nacos.take(TYPE);
            }
        });
    }

    /** Returns whether LDAP is on. */
    private boolean ldap() {
        if (!nacos.isOurs(LDAP + "url") && ofLdap("url", "url").isPresent() && !isLdapComplete()) {
            nacos.warn(
                    "not used: the LDAP settings of Nacos, which are incomplete (expected: nacos.core.auth.ldap.basedc,"
                            + " and userDn together with password)");
            return false;
        }
        ofLdap("url", "url").ifPresent(into(LDAP + "url"));
        if (nacos.value(LDAP + "url").isEmpty()) {
            return false;
        }
        ofLdap("base-dn", "basedc").ifPresent(into(LDAP + "base"));
        ofLdap("user-dn", "userDn").ifPresent(into(LDAP + "bind-dn"));
        ofLdap("password", "password").ifPresent(into(LDAP + "bind-password"));
        ofLdap("filter-prefix", "filter.prefix").ifPresent(into(LDAP + "user-attribute"));
        ofLdap("timeout", "timeout").ifPresent(into(LDAP + "timeout"));
        return true;
    }

    private boolean isLdapComplete() {
        return isGiven(LDAP + "base", ofLdap("base-dn", "basedc"))
                && isGiven(LDAP + "bind-dn", ofLdap("user-dn", "userDn"))
                        == isGiven(LDAP + "bind-password", ofLdap("password", "password"));
    }

    private boolean isGiven(String setting, Optional<Translation.Value> ofNacos) {
        return nacos.isOurs(setting) ? !nacos.value(setting).isEmpty() : ofNacos.isPresent();
    }

    /** Returns whether OIDC is on. Nacos's defaults apply only with its issuer. */
    private boolean oidc() {
        if (nacos.isOurs(OIDC + "issuer") || ofOidc("issuer-uri").isEmpty()) {
            return !nacos.value(OIDC + "issuer").isEmpty();
        }
        if (!isGiven(OIDC + "client-id", ofOidc("client-id")) && !nacos.isOurs(OIDC + "audience")) {
            nacos.warn(
                    "not used: the OIDC settings of Nacos, which are incomplete (expected: nacos.plugin.auth.oidc.client-id)");
            return false;
        }
        ofOidc("issuer-uri").ifPresent(into(OIDC + "issuer"));
        List.of("client-id", "client-secret", "scope", "username-claim")
                .forEach(name -> ofOidc(name).ifPresent(into(OIDC + name)));
        ofOidc("client-id").ifPresent(into(OIDC + "audience"));
        ofOidc("jwks-cache-ttl-seconds").ifPresent(seconds -> set(OIDC + "keys-refresh", seconds, "s"));
        String keycloak = ",realm_access.roles,resource_access." + nacos.value(OIDC + "client-id") + ".roles";
        set(OIDC + "groups-claim", ofOidc("roles-claim", "roles"), ",groups" + keycloak);
        set(GROUP_ROLES, ofOidc("admin-role", "nacos-admin"), "=" + Account.ADMIN_ROLE);
        if (!nacos.isOurs(GROUP_ROLES)) {
            nacos.warn(GROUP_ROLES
                    + ": not set, so unlike in Nacos only the admin role gives OIDC users any right (expected: such as "
                    + nacos.value(GROUP_ROLES) + ",dev=apps)");
        }
        return true;
    }

    private Optional<Translation.Value> ofLdap(String name, String olderName) {
        return find("nacos.plugin.auth.ldap." + name, "nacos.core.auth.ldap." + olderName);
    }

    private Optional<Translation.Value> ofOidc(String name) {
        return find("nacos.plugin.auth.oidc." + name, "nacos.core.auth.plugin.oidc." + name);
    }

    private Translation.Value ofOidc(String name, String fallback) {
        return ofOidc(name).orElse(new Translation.Value(fallback, "the default of nacos.plugin.auth.oidc." + name));
    }

    private Optional<Translation.Value> find(String... names) {
        return Stream.of(names)
                .flatMap(name -> Stream.ofNullable(properties.get(key(name))))
                .map(this::resolve)
                .filter(value -> !value.text().isEmpty())
                .findFirst();
    }

    private Translation.Value resolve(Translation.Value value) {
        try {
            String text = new PropertyPlaceholderHelper("${", "}", ":", null, true)
                    .replacePlaceholders(value.text(), name -> {
                        Translation.Value other = properties.get(key(name));
                        return other == null ? null : other.text();
                    });
            return new Translation.Value(text, value.origin());
        } catch (IllegalArgumentException e) {
            throw new StartupException(value.origin() + ": *** (expected: no placeholder that refers to itself)");
        }
    }

    private Consumer<Translation.Value> into(String setting) {
        return value -> set(setting, value, "");
    }

    private void set(String setting, Translation.Value value, String suffix) {
        if (!nacos.isOurs(setting)) {
            nacos.take(value.origin());
            nacos.set(setting, value.text() + suffix, value.origin());
        }
    }
}
