package io.registry.server.settings;

import io.registry.api.error.RegistryException;
import io.registry.api.text.Hosts;
import io.registry.api.text.TypedText;
import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.GroupRoles;
import io.registry.server.ldap.LdapConfig;
import io.registry.server.oidc.OidcConfig;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.jspecify.annotations.Nullable;

/**
 * The settings of LDAP and OIDC; each is null while it is off.
 *
 * @param sessionLife how long the login of an external user lasts
 * @param outageGrace how long clients may use an expired credential while its source is down
 */
public record LoginSourceSettings(
        @Nullable LdapConfig ldap,
        @Nullable OidcConfig oidc,
        GroupRoles groupRoles,
        Duration sessionLife,
        Duration outageGrace) {

    static final String LDAP = "registry.access.ldap.";
    static final String OIDC = "registry.access.oidc.";
    static final String GROUP_ROLES = "registry.access.group-roles";

    /** Most directories lack an index for one of the last two attributes, and would examine every entry without its class. */
    private static final String GROUP_FILTER = "(|(member={0})"
            + "(&(objectClass=groupOfUniqueNames)(uniqueMember={0}))(&(objectClass=posixGroup)(memberUid={1})))";

    /** One item of the list, whose commas may stand in quotes. */
    private static final Pattern ITEM = Pattern.compile("(?:\"[^\"]*\"|[^,\\uff0c])++");

    private static final Pattern MAPPING = Pattern.compile("(?:\"([^\"]+)\"|([^=]+?))\\s*=\\s*([^=]+)");

    static LoginSourceSettings read(Settings settings, Duration localSessionLife) {
        LdapConfig ldap = ldap(settings);
        OidcConfig oidc = oidc(settings);
        GroupRoles roles = new GroupRoles(ITEM.matcher(settings.text(GROUP_ROLES, ""))
                .results()
                .map(item -> TypedText.strip(item.group()))
                .filter(item -> !item.isEmpty())
                .map(each -> mapping(settings, each))
                .distinct()
                .toList());
        if (ldap == null && oidc == null && !roles.mappings().isEmpty()) {
            settings.doubt(GROUP_ROLES, "has no effect", LDAP + "url or " + OIDC + "issuer");
        }
        // A rotated signing key is kept only for the life of a local session.
        Duration life = settings.duration(
                "registry.access.external-session-life",
                Collections.min(List.of(Duration.ofHours(1), localSessionLife)),
                Duration.ofSeconds(10),
                localSessionLife);
        Duration grace = settings.duration(
                "registry.access.outage-grace", Duration.ofHours(24), Duration.ZERO, Duration.ofDays(7));
        return new LoginSourceSettings(ldap, oidc, roles, life, grace);
    }

    private static GroupRoles.Mapping mapping(Settings settings, String text) {
        Matcher parts = MAPPING.matcher(text);
        if (!parts.matches()) {
            throw settings.refusal(
                    GROUP_ROLES,
                    text,
                    "GROUP=ROLE with commas between, such as ops=ROLE_ADMIN,dev=apps; a DN in double quotes");
        }
        try {
            AccountOperator.checkName("role", parts.group(3));
        } catch (RegistryException e) {
            throw new StartupException(settings.label(GROUP_ROLES) + ": " + e.getMessage());
        }
        String group = Objects.requireNonNullElse(parts.group(1), parts.group(2));
        try {
            // The directory's DNs are spelled in the same way before they are compared.
            return new GroupRoles.Mapping(
                    group.matches("\\w+\\s*=.*") ? new LdapName(new LdapName(group).getRdns()).toString() : group,
                    parts.group(3));
        } catch (InvalidNameException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw settings.refusal(GROUP_ROLES, text, "a DN such as \"cn=ops,dc=example,dc=org\"");
        }
    }

    private static @Nullable LdapConfig ldap(Settings settings) {
        List<URI> urls = settings.list(LDAP + "url", List.of()).stream()
                .flatMap(each -> Stream.of(each.split("\\s+", -1)))
                .map(each -> url(
                        settings,
                        LDAP + "url",
                        each,
                        "ldaps?://[^/]+/?",
                        "ldap://HOST[:PORT] or ldaps://HOST[:PORT], with commas between"))
                .distinct()
                .toList();
        String attribute = settings.text(LDAP + "user-attribute", "uid");
        require(
                settings,
                attribute.matches("[A-Za-z][A-Za-z0-9-]*"),
                LDAP + "user-attribute",
                "an attribute such as uid or sAMAccountName");
        LdapConfig config = new LdapConfig(
                urls,
                settings.bool(LDAP + "start-tls", false),
                certificate(settings, LDAP),
                settings.userName(LDAP + "bind-dn"),
                settings.password(LDAP + "bind-password"),
                dn(settings, LDAP + "base"),
                attribute,
                settings.text(LDAP + "user-filter", "(" + attribute + "={0})"),
                dn(settings, LDAP + "group-base"),
                settings.text(LDAP + "group-filter", GROUP_FILTER),
                timeout(settings, LDAP));
        if (urls.isEmpty()) {
            doubtAll(settings, LDAP, "url");
            return null;
        }
        check(settings, config);
        return config;
    }

    private static void check(Settings settings, LdapConfig config) {
        require(settings, !config.base().isEmpty(), LDAP + "base", "a DN such as dc=example,dc=org");
        require(
                settings,
                config.bindDn().isEmpty() == config.bindPassword().isEmpty(),
                LDAP + "bind-dn",
                "set together with " + LDAP + "bind-password");
        require(
                settings,
                config.userFilter().matches("\\(([^{]*\\{0})+[^{]*\\)"),
                LDAP + "user-filter",
                "a filter in parentheses, with {0} for the name");
        require(
                settings,
                config.groupFilter().matches("|\\(([^{]*\\{[01]})+[^{]*\\)"),
                LDAP + "group-filter",
                "a filter in parentheses, with {0} for the user's DN or {1} for the name; or nothing");
        for (URI url : config.urls()) {
            if (url.getScheme().equals("ldap") && !config.startTls()) {
                String tls = "ldaps://, or " + LDAP + "start-tls=true";
                require(settings, config.trustCertificate() == null, LDAP + "trust-certificate", "only with " + tls);
                doubtPlainText(settings, LDAP + "url", url, tls);
            }
        }
    }

    private static String dn(Settings settings, String name) {
        String text = settings.text(name, "");
        try {
            return new LdapName(text).toString();
        } catch (InvalidNameException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw settings.refusal(name, text, "a DN such as dc=example,dc=org");
        }
    }

    private static @Nullable OidcConfig oidc(Settings settings) {
        OidcConfig config = new OidcConfig(
                webUrl(settings, OIDC + "issuer", "https://login.example.com/realms/staff"),
                settings.userName(OIDC + "client-id"),
                settings.password(OIDC + "client-secret"),
                console(webUrl(settings, OIDC + "redirect-base", "https://registry.example.com")),
                settings.text(OIDC + "scope", "openid profile email"),
                settings.list(OIDC + "audience", List.of()),
                settings.text(OIDC + "username-claim", "preferred_username"),
                settings.list(OIDC + "groups-claim", List.of("groups")),
                certificate(settings, OIDC),
                timeout(settings, OIDC),
                settings.duration(
                        OIDC + "keys-refresh", Duration.ofMinutes(5), Duration.ofSeconds(1), Duration.ofDays(7)));
        if (config.issuer().isEmpty()) {
            doubtAll(settings, OIDC, "issuer");
            return null;
        }
        require(
                settings,
                config.scope().matches("(.*[ ,])?openid([ ,].*)?"),
                OIDC + "scope",
                "scopes that include openid");
        if (config.console() != null) {
            require(
                    settings,
                    !config.clientId().isEmpty(),
                    OIDC + "client-id",
                    "the id that the provider has given to this registry");
            return config;
        }
        require(
                settings,
                !config.audiences().isEmpty(),
                OIDC + "redirect-base",
                "the URL at which browsers reach the registry; or " + OIDC + "audience, for applications only");
        if (!config.clientId().isEmpty()) {
            settings.doubt(OIDC + "client-id", "the console offers no sign-in", OIDC + "redirect-base too");
        }
        return config;
    }

    /** A base without a path stands for the console's usual one. */
    private static @Nullable URI console(String base) {
        if (base.isEmpty()) {
            return null;
        }
        URI url = URI.create(URI.create(base).toASCIIString().replaceFirst("/*$", "/"));
        return url.getPath().equals("/") ? url.resolve("nacos/") : url;
    }

    private static String webUrl(Settings settings, String name, String example) {
        String text = settings.text(name, "");
        if (!text.isEmpty()) {
            URI url = url(settings, name, text, "https?://[^;]{1,500}", "a URL such as " + example);
            if (url.getScheme().equals("http")) {
                doubtPlainText(settings, name, url, "https://");
            }
        }
        return text;
    }

    private static URI url(Settings settings, String name, String text, String pattern, String rule) {
        if (settings.text(name, "").contains("@")) {
            // A refusal would repeat the value, and with it a password.
            throw new StartupException(settings.label(name) + ": *** (expected: " + rule + "; no login in it)");
        }
        try {
            URI url = new URI(text);
            require(
                    settings,
                    url.getHost() != null || !String.valueOf(url.getAuthority()).contains("_"),
                    name,
                    "a host name without underscores");
            boolean plain = url.getHost() != null && url.getQuery() == null && url.getFragment() == null;
            require(settings, plain && url.getPort() <= Settings.PORT_MAX && text.matches(pattern), name, rule);
            return url;
        } catch (URISyntaxException e) {
            throw settings.refusal(name, text, rule);
        }
    }

    private static @Nullable Path certificate(Settings settings, String prefix) {
        String name = prefix + "trust-certificate";
        Path file = settings.optionalPath(name, "a PEM file");
        require(settings, file == null || Files.isReadable(file), name, "a readable PEM file");
        return file;
    }

    private static Duration timeout(Settings settings, String prefix) {
        return settings.duration(
                prefix + "timeout", Duration.ofSeconds(3), Duration.ofMillis(100), Duration.ofMinutes(1));
    }

    private static void doubtPlainText(Settings settings, String name, URI url, String rule) {
        if (!Hosts.canonical(url.getHost()).matches("localhost|127[.\\d]+|\\[(0:){7}1]")) {
            settings.doubt(name, "credentials cross the network unencrypted", rule);
        }
    }

    /** Warns of the settings of a source that is off. */
    private static void doubtAll(Settings settings, String prefix, String lacking) {
        settings.standards().keySet().stream()
                .filter(name -> name.startsWith(prefix) && !name.equals(prefix + lacking) && settings.isSet(name))
                .forEach(name -> settings.doubt(name, "has no effect", prefix + lacking + " too"));
    }

    private static void require(Settings settings, boolean holds, String name, String rule) {
        if (!holds) {
            throw settings.refusal(name, "not set", rule);
        }
    }
}
