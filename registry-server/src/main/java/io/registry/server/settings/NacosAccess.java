package io.registry.server.settings;

import com.google.common.hash.Hashing;
import io.registry.api.text.TypedText;
import io.registry.server.auth.KnownSecrets;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The part of {@link NacosVariables} that decides who must log in, and with which keys. */
final class NacosAccess {

    private static final String ENABLE = "NACOS_AUTH_ENABLE";
    private static final String TOKEN = "NACOS_AUTH_TOKEN";
    private static final String IDENTITY_KEY = "NACOS_AUTH_IDENTITY_KEY";
    private static final String IDENTITY_VALUE = "NACOS_AUTH_IDENTITY_VALUE";
    private static final String LIFE = "NACOS_AUTH_TOKEN_EXPIRE_SECONDS";
    private static final String SYSTEM_TYPE = NacosLoginSources.TYPE;
    private static final String REQUIRED = "required";
    private static final String ADMIN = "NACOS_AUTH_ADMIN_ENABLE";
    private static final String CONSOLE = "NACOS_AUTH_CONSOLE_ENABLE";

    /**
     * The image of Nacos 3 does not start without the first three, and only it reads the others. Without any of them,
     * the deployment was made for Nacos 1 or 2, where nobody logs in by default.
     */
    private static final List<String> OF_NACOS_3 = List.of(
            TOKEN,
            IDENTITY_KEY,
            IDENTITY_VALUE,
            "NACOS_CONSOLE_PORT",
            "NACOS_CONSOLE_CONTEXTPATH",
            "NACOS_DEPLOYMENT_TYPE");

    /** What a variable or property says about a login. */
    private record Switch(boolean on, String origin) {}

    /** From the defaults, examples and chart of Nacos. */
    private static final Set<String> PUBLIC_IDENTITIES = Set.of("security", "2xxx", "nil");

    private final Translation nacos;
    private final NacosProperties properties;

    NacosAccess(Translation nacos, NacosProperties properties) {
        this.nacos = nacos;
        this.properties = properties;
    }

    void translate(boolean cluster) {
        mode();
        if (nacos.has(TOKEN) && nacos.value(AccessSettings.KEYS).isEmpty()) {
            nacos.set(AccessSettings.KEYS, token(), TOKEN);
        }
        if (nacos.has(LIFE) && !nacos.isOurs(AccessSettings.SESSION_LIFE)) {
            if (!nacos.take(LIFE).matches("\\d+")) {
                throw nacos.refusal(LIFE, "a number of seconds");
            }
            nacos.set(AccessSettings.SESSION_LIFE, nacos.take(LIFE) + "s", LIFE);
        }
        if (nacos.value(ClusterSettings.SECRET).isEmpty()) {
            secret(cluster);
        }
    }

    private void mode() {
        Optional<String> ours = Stream.of(AccessSettings.MODE, AccessSettings.CLIENTS)
                .filter(nacos::isOurs)
                .findFirst();
        if (ours.isPresent()) {
            refuseConflict(ours.get());
            return;
        }
        Optional<Switch> clients = login(ENABLE, "nacos.core.auth.enabled");
        List<Optional<Switch>> ofOperators = List.of(
                login(ADMIN, "nacos.core.auth.admin.enabled"), login(CONSOLE, "nacos.core.auth.console.enabled"));
        Optional<String> signOf3 = Stream.concat(
                        ofOperators.stream().flatMap(Optional::stream).map(Switch::origin),
                        OF_NACOS_3.stream().filter(nacos::has))
                .findFirst();
        if (clients.isEmpty() && signOf3.isPresent()) {
            throw new StartupException(ENABLE + ": not set, and " + signOf3.get()
                    + " may be meant for Nacos 3, where clients log in by default from 3.3 on (expected: true, or false"
                    + " if anybody may register instances, and read and change configuration)");
        }
        // Nacos 3 closes both the admin API and the console by default.
        boolean operators = signOf3.isPresent()
                && ofOperators.stream().anyMatch(each -> each.map(Switch::on).orElse(true));
        checkType(operators || clients.map(Switch::on).orElse(true));
        if (clients.isEmpty()) {
            nacos.set(AccessSettings.MODE, "report", "the absence of " + ENABLE);
        } else if (clients.get().on()) {
            nacos.set(AccessSettings.MODE, REQUIRED, clients.get().origin());
        } else {
            nacos.set(
                    operators ? AccessSettings.CLIENTS : AccessSettings.MODE,
                    "open",
                    clients.get().origin());
        }
    }

    private void refuseConflict(String setting) {
        String mode = nacos.value(setting);
        for (String variable :
                setting.equals(AccessSettings.MODE) ? List.of(ENABLE, ADMIN, CONSOLE) : List.of(ENABLE)) {
            if (variable(variable).anyMatch(Switch::on) && mode.matches("(?i)open|report")) {
                throw nacos.refusal(variable, "not set, since " + setting + "=" + mode + " needs no login");
            }
        }
    }

    private void checkType(boolean loginsCount) {
        if (nacos.peek(SYSTEM_TYPE).matches("(?i)|nacos")) {
            nacos.take(SYSTEM_TYPE);
        } else if (loginsCount && !nacos.used().contains(SYSTEM_TYPE)) {
            throw nacos.refusal(
                    SYSTEM_TYPE,
                    "nacos, ldap with nacos.core.auth.ldap.url, basedc and any userDn with its password,"
                            + " or oidc with nacos.plugin.auth.oidc.issuer-uri and client-id");
        }
    }

    /** Where the sources disagree, the one that demands a login counts. */
    private Optional<Switch> login(String variable, String property) {
        List<Switch> given = Stream.concat(
                        variable(variable), properties.all(property).map(NacosAccess::parse))
                .toList();
        given.forEach(each -> nacos.take(each.origin()));
        return given.stream().max(Comparator.comparing(Switch::on));
    }

    private Stream<Switch> variable(String name) {
        return nacos.has(name) ? Stream.of(parse(new Translation.Value(nacos.peek(name), name))) : Stream.empty();
    }

    /** Takes the spellings that Spring takes in Nacos. */
    private static Switch parse(Translation.Value value) {
        return switch (TypedText.unquoted(value.text()).toLowerCase(Locale.ROOT)) {
            case "true", "on", "yes", "1" -> new Switch(true, value.origin());
            case "false", "off", "no", "0" -> new Switch(false, value.origin());
            default ->
                throw new StartupException(
                        value.origin() + ": " + Settings.shown(value.text()) + " (expected: true or false)");
        };
    }

    private String token() {
        String token = nacos.take(TOKEN);
        // The default of its chart.
        if (token.equals("nil") || KnownSecrets.hasPublishedKey(token)) {
            throw publicValue(TOKEN, "sign a login");
        }
        return token;
    }

    private void secret(boolean cluster) {
        String identity = nacos.peek(IDENTITY_VALUE);
        if (PUBLIC_IDENTITIES.contains(identity) || identity.startsWith("${")) {
            if (cluster && token().length() < ClusterSettings.SECRET_LENGTH_MIN) {
                throw publicValue(IDENTITY_VALUE, "pose as a member");
            }
            nacos.warn(IDENTITY_VALUE + ": a public example of Nacos, "
                    + (cluster
                            ? "so only " + TOKEN + " keeps strangers out of the cluster"
                            : "without effect on a standalone server")
                    + " (expected: a secret of your own)");
        }
        String key = nacos.take(IDENTITY_KEY);
        nacos.take(IDENTITY_VALUE);
        if (!cluster) {
            return;
        }
        String token = token();
        if (token.length() + identity.length() < ClusterSettings.SECRET_LENGTH_MIN) {
            throw new StartupException(TOKEN + ", " + IDENTITY_VALUE + ": not set, or too short (expected: these, or"
                    + " REGISTRY_CLUSTER_SECRET, with at least " + ClusterSettings.SECRET_LENGTH_MIN
                    + " characters and the same on every member; members must prove that they belong to the cluster)");
        }
        Settings.refuseKnown(TOKEN, token, "", ClusterSettings.CHANGE_SECRET);
        Settings.refuseKnown(IDENTITY_VALUE, identity, "", ClusterSettings.CHANGE_SECRET);
        // Members of different versions must derive the same secret.
        byte[] input = String.join("\n", "registry cluster secret", key, identity, token)
                .getBytes(StandardCharsets.UTF_8);
        nacos.set(
                ClusterSettings.SECRET,
                Hashing.sha256().hashBytes(input).toString(),
                String.join(", ", IDENTITY_KEY, IDENTITY_VALUE, TOKEN));
    }

    private static StartupException publicValue(String variable, String harm) {
        return new StartupException(variable + ": a public example of Nacos, with which anybody could " + harm
                + " (expected: " + Settings.OWN_SECRET + ")");
    }
}
