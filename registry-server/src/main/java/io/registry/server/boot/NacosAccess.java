package io.registry.server.boot;

import io.registry.server.codec.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The part of {@link NacosVariables} that decides who must log in, and with which keys. */
final class NacosAccess {

    private static final String ENABLE = "NACOS_AUTH_ENABLE";
    private static final String TOKEN = "NACOS_AUTH_TOKEN";
    private static final String IDENTITY_KEY = "NACOS_AUTH_IDENTITY_KEY";
    private static final String IDENTITY_VALUE = "NACOS_AUTH_IDENTITY_VALUE";
    private static final String LIFE = "NACOS_AUTH_TOKEN_EXPIRE_SECONDS";
    private static final String REQUIRED = "required";

    /** From the defaults, examples and chart of Nacos. */
    private static final Set<String> PUBLIC_TOKENS = Set.of("VGhpc0lzTXlDdXN0b21TZWNyZXRLZXkwMTIzNDU2Nzg=", "nil");

    private static final Set<String> PUBLIC_IDENTITIES = Set.of("security", "2xxx", "nil");

    /** As a line of a file, a system property or an argument. */
    private static final Pattern LOGIN_PROPERTY =
            Pattern.compile("(?im)(^[ \\t]*|-D|--)nacos\\.core\\.auth\\.enabled\\s*[=:]\\s*true");

    private final Translation nacos;
    private final Machine machine;

    NacosAccess(Translation nacos, Machine machine) {
        this.nacos = nacos;
        this.machine = machine;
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
        Optional<Boolean> enabled = flag(ENABLE);
        Optional<String> ours = Stream.of(AccessSettings.MODE, AccessSettings.CLIENTS)
                .filter(nacos::isOurs)
                .findFirst();
        if (ours.isPresent()) {
            String mode = nacos.value(ours.get());
            if (enabled.orElse(false) && mode.matches("(?i)open|report")) {
                throw nacos.refusal(ENABLE, "not set, since " + ours.get() + "=" + mode + " needs no login");
            }
            return;
        }
        if (!nacos.take("NACOS_AUTH_SYSTEM_TYPE").matches("(?i)|nacos")) {
            throw nacos.refusal("NACOS_AUTH_SYSTEM_TYPE", "nacos; this server has its own users, and no LDAP");
        }
        nacos.take(ENABLE);
        Optional<String> demand = enabled.orElse(false) ? Optional.of(ENABLE) : loginByProperty();
        if (demand.isPresent()) {
            nacos.set(AccessSettings.MODE, REQUIRED, demand.get());
        } else if (enabled.isPresent()) {
            nacos.set(AccessSettings.MODE, "open", ENABLE);
        } else {
            nacos.set(AccessSettings.MODE, "report", "the absence of " + ENABLE);
        }
        List<String> closedThere = Stream.of("NACOS_AUTH_ADMIN_ENABLE", "NACOS_AUTH_CONSOLE_ENABLE")
                .filter(name -> !nacos.take(name).equalsIgnoreCase("false"))
                .toList();
        if (demand.isEmpty() && !closedThere.isEmpty()) {
            nacos.warn("not used: " + String.join(", ", closedThere) + " of Nacos 3.x, on by default: here the console"
                    + " and the admin API change services and configuration without a login (expected: " + ENABLE
                    + "=true, or " + AccessSettings.CLIENTS + "=open where only operators log in)");
        }
    }

    /** Nacos's properties are not applied, but a server that they closed must not come up open. */
    private Optional<String> loginByProperty() {
        return Stream.concat(
                        Stream.of("JAVA_OPT", "JAVA_OPT_EXT")
                                .filter(name ->
                                        LOGIN_PROPERTY.matcher(nacos.peek(name)).find()),
                        NacosVariables.PROPERTY_FILES.stream()
                                .filter(file -> LOGIN_PROPERTY
                                        .matcher(machine.read(file))
                                        .find()))
                .findFirst()
                .map(source -> "nacos.core.auth.enabled in " + source);
    }

    /** Takes the spellings that Spring takes in Nacos. */
    private Optional<Boolean> flag(String variable) {
        return switch (nacos.peek(variable).toLowerCase(Locale.ROOT)) {
            case "" -> Optional.empty();
            case "true", "on", "yes", "1" -> Optional.of(true);
            case "false", "off", "no", "0" -> Optional.of(false);
            default -> throw nacos.refusal(variable, "true or false");
        };
    }

    private String token() {
        String token = nacos.take(TOKEN);
        // Whole groups of three bytes, whose Base64 does not depend on what follows.
        String encodedSample = Base64.getEncoder()
                .encodeToString(AccessSettings.SAMPLE.substring(0, 18).getBytes(StandardCharsets.US_ASCII));
        if (PUBLIC_TOKENS.contains(token)
                || token.startsWith(AccessSettings.SAMPLE)
                || token.startsWith(encodedSample)) {
            throw publicValue(TOKEN, "sign a login");
        }
        return token;
    }

    private void secret(boolean cluster) {
        String identity = nacos.peek(IDENTITY_VALUE);
        if (PUBLIC_IDENTITIES.contains(identity)) {
            throw publicValue(IDENTITY_VALUE, "pose as a member");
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
        // Members of different versions must derive the same secret.
        byte[] input = String.join("\n", "registry cluster secret", key, identity, token)
                .getBytes(StandardCharsets.UTF_8);
        nacos.set(
                ClusterSettings.SECRET,
                HexFormat.of().formatHex(Sha256.of(input)),
                String.join(", ", IDENTITY_KEY, IDENTITY_VALUE, TOKEN));
    }

    private static StartupException publicValue(String variable, String harm) {
        return new StartupException(variable + ": a public example of Nacos, with which anybody could " + harm
                + " (expected: a secret of your own, such as the output of: head -c 32 /dev/urandom | base64)");
    }
}
