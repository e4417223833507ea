package io.registry.server.settings;

import com.google.common.hash.Hashing;
import io.registry.api.text.Hosts;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.BcryptPasswords;
import io.registry.server.auth.KnownSecrets;
import io.registry.server.auth.NewPasswords;
import io.registry.server.core.model.account.SigningKey;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/**
 * The settings of authentication.
 *
 * @param adminPassword the administrator's first password; empty to generate one
 * @param resetAdmin whether this start replaces the administrator's password
 * @param keys signing keys that replace the generated ones; the first signs, all verify
 * @param bcryptCost of the hashes that this node makes
 * @param chosen whether the operator has set who must log in
 * @param hosts names by which browsers may reach the node without a login
 * @param trustedProxies networks whose forwarding headers are trusted
 */
public record AccessSettings(
        String adminPassword,
        boolean resetAdmin,
        List<SigningKey> keys,
        Duration tokenLife,
        int bcryptCost,
        AccessConfig config,
        boolean chosen,
        List<String> hosts,
        List<String> trustedProxies,
        LoginSourceSettings sources) {

    private static final int KEY_BYTES_MIN = 32;
    public static final String ADMIN_PASSWORD = "registry.access.admin-password";
    static final String MODE = "registry.access.mode";

    /** Like the mode, but for clients only: operators always log in. */
    static final String CLIENTS = "registry.access.clients";

    private static final List<String> LOGINS = List.of("open", "required", "report");
    private static final String HOSTS = "registry.access.hosts";
    private static final String PROXIES = "registry.access.trusted-proxies";
    private static final String UNSET = "not set";
    static final String KEYS = "registry.access.token-keys";
    static final String SESSION_LIFE = "registry.access.session-life";
    static final Duration SESSION_LIFE_MAX = Duration.ofDays(30);

    static AccessSettings read(Settings settings, InetAddress address) {
        String password = settings.password(ADMIN_PASSWORD);
        // A known text never becomes the password, so its length must not fail a later start.
        if (!password.isEmpty() && KnownSecrets.finding(password).isEmpty()) {
            NewPasswords.brokenRule(password).ifPresent(rule -> {
                throw settings.refusal(ADMIN_PASSWORD, "***", rule);
            });
        }
        settings.refuseKnown(
                KEYS, "Replacing the key ends the logins that it has signed, so restart the applications then.");
        boolean reset = settings.bool("registry.access.reset-admin", false);
        List<SigningKey> keys = new ArrayList<>();
        for (String text : settings.list(KEYS, List.of())) {
            keys.add(key(settings, text));
        }
        Duration life = settings.duration(SESSION_LIFE, Duration.ofHours(5), Duration.ofSeconds(10), SESSION_LIFE_MAX);
        int cost = settings.integer("registry.access.bcrypt-cost", BcryptPasswords.COST, 4, BcryptPasswords.COST);
        AccessConfig config = config(settings, address);
        boolean chosen = settings.isSet(MODE) || settings.isSet(CLIENTS);
        return new AccessSettings(
                password,
                reset,
                keys,
                life,
                cost,
                config,
                chosen,
                hosts(settings, address),
                settings.networks(PROXIES, List.of()),
                LoginSourceSettings.read(settings, life));
    }

    private static List<String> hosts(Settings settings, InetAddress address) {
        List<String> hosts = new ArrayList<>(settings.list(HOSTS, List.of()));
        if (!hosts.stream().allMatch(host -> host.matches("[^\\s:/*]+"))) {
            throw settings.refusal(
                    HOSTS,
                    String.join(",", hosts),
                    "names such as registry.example.com, without ports, with commas between");
        }
        hosts.stream()
                .filter(host -> !Hosts.isValid(host))
                .forEach(host -> settings.doubt(HOSTS, Settings.shown(host) + " matches no request", "a host name"));
        // The host name, if the address was configured by one.
        hosts.add(address.toString().replaceFirst("/.*", ""));
        return hosts;
    }

    /** A node beyond loopback must be told who logs in. */
    private static AccessConfig config(Settings settings, InetAddress address) {
        String mode = settings.choice(MODE, UNSET, LOGINS);
        String clients = settings.choice(CLIENTS, UNSET, LOGINS);
        String metrics = settings.choice("registry.access.metrics", UNSET, List.of("open", "required"));
        if (!mode.equals(UNSET) && !clients.equals(UNSET)) {
            throw new StartupException(CLIENTS + ": " + clients + ", and " + MODE + ": " + mode
                    + " (expected: one of them; the mode applies to both clients and operators)");
        }
        if (mode.equals(UNSET) && clients.equals(UNSET) && !address.isLoopbackAddress()) {
            throw new StartupException(MODE + ": not set, and server.address=" + address.getHostAddress()
                    + " can be reached from other machines (expected: both of these; open instead of required if"
                    + " anybody may register instances, and read and change configuration)\n"
                    + "    --server.address=" + address.getHostAddress() + "\n"
                    + "    --" + CLIENTS + "=required");
        }
        boolean loopback = address.isLoopbackAddress();
        if (!clients.equals(UNSET)) {
            AccessConfig.Login byDefault = loopback ? AccessConfig.Login.OPEN : AccessConfig.Login.REQUIRED;
            return new AccessConfig(
                    login(clients), AccessConfig.Login.REQUIRED, metrics.equals(UNSET) ? byDefault : login(metrics));
        }
        AccessConfig.Login login = mode.equals(UNSET) ? AccessConfig.Login.OPEN : login(mode);
        return new AccessConfig(login, login, metrics.equals(UNSET) ? login : login(metrics));
    }

    private static AccessConfig.Login login(String value) {
        return AccessConfig.Login.valueOf(value.toUpperCase(Locale.ROOT));
    }

    private static SigningKey key(Settings settings, String text) {
        byte[] key = new byte[0];
        try {
            key = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            // refused below, like one that is too short
        }
        if (key.length < KEY_BYTES_MIN) {
            throw settings.refusal(
                    KEYS, "***", "comma-separated secret keys in Base64, each of at least " + KEY_BYTES_MIN + " bytes");
        }
        String id = SigningKey.GIVEN_PREFIX
                + Hashing.sha256().hashBytes(key).toString().substring(0, 16);
        return new SigningKey(id, Base64.getEncoder().encodeToString(key), 0, 0);
    }

    @Override
    public String toString() {
        return "AccessSettings[***, " + resetAdmin + ", " + keys + ", " + tokenLife + ", " + config + ", " + hosts
                + ", " + trustedProxies + "]";
    }
}
