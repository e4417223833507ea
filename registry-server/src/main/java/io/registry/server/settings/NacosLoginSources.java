package io.registry.server.settings;

import static io.registry.server.settings.LoginSourceSettings.GROUP_ROLES;
import static io.registry.server.settings.LoginSourceSettings.LDAP;
import static io.registry.server.settings.LoginSourceSettings.OIDC;

import io.registry.server.core.model.account.Account;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Translates the properties of Nacos's LDAP and OIDC plug-ins. As there, they count only for the selected plug-in.
 */
final class NacosLoginSources {

    static final String TYPE = NacosName.LOGIN_TYPE.variable();

    private final Translation nacos;
    private final NacosProperties properties;

    NacosLoginSources(Translation nacos, NacosProperties properties) {
        this.nacos = nacos;
        this.properties = properties;
    }

    void translate() {
        properties
                .property(NacosName.LOGIN_TYPE)
                .or(() -> properties.find(TYPE))
                .ifPresent(type -> {
                    if ((type.text().equalsIgnoreCase("ldap") && ldap())
                            || (type.text().equalsIgnoreCase("oidc") && oidc())) {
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
        return properties.find("nacos.plugin.auth.ldap." + name, "nacos.core.auth.ldap." + olderName);
    }

    private Optional<Translation.Value> ofOidc(String name) {
        return properties.find("nacos.plugin.auth.oidc." + name, "nacos.core.auth.plugin.oidc." + name);
    }

    private Translation.Value ofOidc(String name, String fallback) {
        return ofOidc(name).orElse(new Translation.Value(fallback, "the default of nacos.plugin.auth.oidc." + name));
    }

    private Consumer<Translation.Value> into(String setting) {
        return value -> set(setting, value, "");
    }

    private void set(String setting, Translation.Value value, String suffix) {
        nacos.offer(setting, new Translation.Value(value.text() + suffix, value.origin()));
    }
}
