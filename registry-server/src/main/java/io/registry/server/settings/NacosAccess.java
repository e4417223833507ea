package io.registry.server.settings;

import com.google.common.hash.Hashing;
import io.registry.server.auth.KnownSecrets;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The part of {@link NacosVariables} that decides who must log in, and with which keys. */
final class NacosAccess {

    private static final String ENABLE = NacosName.CLIENT_LOGIN.variable();
    private static final String TOKEN = NacosName.TOKEN.variable();
    private static final String IDENTITY_KEY = NacosName.IDENTITY_KEY.variable();
    private static final String IDENTITY_VALUE = NacosName.IDENTITY_VALUE.variable();
    private static final String SYSTEM_TYPE = NacosLoginSources.TYPE;
    private static final String REQUIRED = "required";

    /** What a variable or property says about a login. */
    private record Switch(boolean on, String origin) {}

    /** From the defaults, examples and chart of Nacos. */
    private static final Set<String> PUBLIC_IDENTITIES = Set.of("security", "2xxx", "nil");

    private final Translation nacos;
    private final NacosProperties properties;
    private final boolean inImage;

    NacosAccess(Translation nacos, NacosProperties properties, boolean inImage) {
        this.nacos = nacos;
        this.properties = properties;
        this.inImage = inImage;
    }

    void translate(boolean cluster) {
        mode();
        if (nacos.has(TOKEN) && nacos.value(AccessSettings.KEYS).isEmpty() && isOwnToken()) {
            nacos.set(AccessSettings.KEYS, nacos.take(TOKEN), TOKEN);
        }
        if (!nacos.isOurs(AccessSettings.SESSION_LIFE)) {
            properties.take(NacosName.LOGIN_LIFE).ifPresent(this::life);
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
        Optional<Switch> clients = login(NacosName.CLIENT_LOGIN);
        List<Optional<Switch>> ofOperators = List.of(login(NacosName.ADMIN_LOGIN), login(NacosName.CONSOLE_LOGIN));
        Optional<String> signOf3 = properties.signOf3();
        if (clients.isEmpty() && signOf3.isPresent()) {
            nacos.refuse(ENABLE + ": not set, and " + signOf3.get()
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
        List<NacosName> logins = setting.equals(AccessSettings.MODE)
                ? List.of(NacosName.CLIENT_LOGIN, NacosName.ADMIN_LOGIN, NacosName.CONSOLE_LOGIN)
                : List.of(NacosName.CLIENT_LOGIN);
        for (NacosName login : logins) {
            Translation.Value variable = new Translation.Value(nacos.peek(login.variable()), login.variable());
            if (!variable.text().isEmpty() && nacos.isOn(variable) && mode.matches("(?i)open|report")) {
                nacos.refuse(variable, "not set, since " + setting + "=" + mode + " needs no login");
            }
        }
    }

    private void checkType(boolean loginsCount) {
        if (nacos.peek(SYSTEM_TYPE).matches("(?i)|nacos")) {
            nacos.take(SYSTEM_TYPE);
        } else if (loginsCount && !nacos.used().contains(SYSTEM_TYPE)) {
            nacos.refuse(
                    SYSTEM_TYPE,
                    "nacos, ldap with nacos.core.auth.ldap.url, basedc and any userDn with its password,"
                            + " or oidc with nacos.plugin.auth.oidc.issuer-uri and client-id");
        }
    }

    /**
     * Where sources disagree, the one that demands a login counts. Nacos's image lets its variable override a file, so
     * there that choice would lock out the callers of today, and the other one might open the server.
     */
    private Optional<Switch> login(NacosName name) {
        List<Switch> switches = properties
                .all(name)
                .map(value -> new Switch(nacos.isOn(nacos.take(value)), value.origin()))
                .toList();
        Optional<Switch> strictest = switches.stream().max(Comparator.comparing(Switch::on));
        if (inImage && switches.contains(new Switch(false, name.variable()))) {
            strictest
                    .filter(each -> each.on() && NacosProperties.isFiled(each.origin()))
                    .ifPresent(filed -> nacos.refuse(name.variable() + ": false, but " + filed.origin()
                            + " demands a login (expected: the same value in both, or only one of them)"));
        }
        return strictest;
    }

    /** Many files give a login years. This server's are shorter, and clients renew them in time. */
    private void life(Translation.Value life) {
        long secondsMax = AccessSettings.SESSION_LIFE_MAX.toSeconds();
        if (life.text().matches("\\d{1,18}")
                && Long.parseLong(life.text()) > secondsMax
                && !life.origin().equals(NacosName.LOGIN_LIFE.variable())) {
            nacos.warn(life.origin() + ": " + life.text() + ", but a login lasts only " + secondsMax
                    + " s (expected: at most that)");
            nacos.set(AccessSettings.SESSION_LIFE, secondsMax + "s", life.origin());
        } else {
            nacos.offerSeconds(AccessSettings.SESSION_LIFE, life);
        }
    }

    /** Refuses a token that is public. */
    private boolean isOwnToken() {
        String token = nacos.take(TOKEN);
        // The default of its chart.
        boolean published = token.equals("nil") || KnownSecrets.hasPublishedKey(token);
        if (published) {
            refusePublic(TOKEN, "sign a login");
        }
        return !published;
    }

    private void secret(boolean cluster) {
        String identity = nacos.peek(IDENTITY_VALUE);
        String token = nacos.peek(TOKEN);
        // A token that replaces a public one will be long enough.
        boolean tokenCounts = cluster && isOwnToken();
        boolean publicIdentity = PUBLIC_IDENTITIES.contains(identity) || identity.startsWith("${");
        if (publicIdentity) {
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
        if (tokenCounts && publicIdentity && token.length() < ClusterSettings.SECRET_LENGTH_MIN) {
            refusePublic(IDENTITY_VALUE, "pose as a member");
        } else {
            nacos.attempt(() -> Settings.refuseKnown(IDENTITY_VALUE, identity, "", ClusterSettings.CHANGE_SECRET));
            if (tokenCounts && token.length() + identity.length() < ClusterSettings.SECRET_LENGTH_MIN) {
                nacos.refuse(
                        TOKEN + ", " + IDENTITY_VALUE + ": not set, or too short (expected: these, or"
                                + " REGISTRY_CLUSTER_SECRET, with at least " + ClusterSettings.SECRET_LENGTH_MIN
                                + " characters and the same on every member; members must prove that they belong to the cluster)");
            }
        }
        if (tokenCounts) {
            nacos.attempt(() -> Settings.refuseKnown(TOKEN, token, "", ClusterSettings.CHANGE_SECRET));
        }
        // Members of different versions must derive the same secret.
        byte[] input = String.join("\n", "registry cluster secret", key, identity, token)
                .getBytes(StandardCharsets.UTF_8);
        nacos.set(
                ClusterSettings.SECRET,
                Hashing.sha256().hashBytes(input).toString(),
                String.join(", ", IDENTITY_KEY, IDENTITY_VALUE, TOKEN));
    }

    private void refusePublic(String variable, String harm) {
        nacos.refuse(variable + ": a public example of Nacos, with which anybody could " + harm + " (expected: "
                + Settings.OWN_SECRET + ")");
    }
}
