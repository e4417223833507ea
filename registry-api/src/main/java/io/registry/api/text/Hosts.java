package io.registry.api.text;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.regex.Pattern;

/** The rule for the host of a server's address. */
public final class Hosts {

    private static final int NAME_MAX = 254;
    private static final int OCTET_MAX = 255;

    /** Wider than DNS: container names have underscores, and a hosts file may have any letter. */
    private static final Pattern NAME = Pattern.compile("([\\p{L}\\p{M}\\d_-]++(\\.|\\z))++");

    private Hosts() {}

    /** Returns whether the text can be a host name, an IPv4 address, or an IPv6 address in brackets. Asks no DNS. */
    public static boolean isValid(String host) {
        if (host.length() > NAME_MAX) {
            return false;
        }
        if (host.startsWith("[")) {
            return host.contains(":") && isIpv6(host);
        }
        return host.matches("[\\d.]+") ? isIpv4(host) : NAME.matcher(host).matches();
    }

    /** Java also takes short forms, such as 127.1. */
    private static boolean isIpv4(String host) {
        return host.matches("\\d+(\\.\\d+){0,2}")
                || (host.matches("\\d{1,3}(\\.\\d{1,3}){3}")
                        && Arrays.stream(host.split("\\.", -1))
                                .allMatch(octet -> Integer.parseInt(octet) <= OCTET_MAX));
    }

    /** The brackets prevent a lookup. */
    private static boolean isIpv6(String host) {
        try {
            return InetAddress.getByName(host) != null;
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
