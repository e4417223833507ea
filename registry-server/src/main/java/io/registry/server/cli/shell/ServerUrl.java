package io.registry.server.cli.shell;

import io.registry.server.core.member.MemberAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/** Reads the value of an option that names a server. */
public final class ServerUrl {

    private static final int PORT_MAX = 65_535;

    private ServerUrl() {}

    /**
     * Returns the URL of the context path, with a slash at its end. Accepts {@code host:port} and any URL of the
     * server, such as the console's. A path before the last {@code /nacos} is that of a proxy, and stays.
     */
    public static URI parse(String option, String server, String userOption, String passwordVariable)
            throws UsageError {
        if (server.contains("@")) {
            throw new UsageError(option + ": contains a login (expected: the user in " + userOption
                    + ", and the password in the environment variable " + passwordVariable + ")");
        }
        // The query of a pasted URL may hold a token.
        String text = server.replaceFirst("[?#].*", "");
        if (text.contains(",")) {
            throw new UsageError(option + ": " + text + " (expected: one address; any member will do)");
        }
        URI url;
        try {
            url = new URI(text.contains("://") ? text : "http://" + text);
        } catch (URISyntaxException e) {
            throw malformed(option, text);
        }
        String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
        if (!scheme.matches("https?") || !hasHostAndPort(url)) {
            throw malformed(option, text);
        }
        if (url.getHost() == null && scheme.equals("https")) {
            throw new UsageError(option + ": " + text + " (expected: with https, a host name without underscores)");
        }
        String prefix = url.getRawPath().replaceFirst("^(.*)/nacos(/.*)?$|/+$", "$1");
        return URI.create(scheme + "://" + url.getRawAuthority() + prefix + "/nacos/");
    }

    /** {@link URI} finds neither in the name of a container, such as {@code reg_1:8848}. */
    private static boolean hasHostAndPort(URI url) {
        if (url.getHost() != null) {
            return url.getPort() != 0 && url.getPort() <= PORT_MAX;
        }
        String authority = String.valueOf(url.getRawAuthority());
        try {
            return MemberAddress.read(authority, 80).contains("_");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static UsageError malformed(String option, String text) {
        // What follows a colon and is no port may be a password.
        String shown = text.replaceFirst(":(?!//|\\d{1,5}(/|$)).*", ":...");
        return new UsageError(option + ": " + shown + " (expected: HOST:PORT, [IPV6]:PORT, or an http or https URL)");
    }
}
