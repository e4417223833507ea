package io.registry.server.dns;

import io.registry.server.net.ip.IpAddresses;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.HINFORecord;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;

/**
 * Makes the records of the domain. Those meant as answers are owned by the domain itself until a reply gives them the
 * name in the question. Immutable.
 */
final class RecordFactory {

    /** The parent of the names that spell an address in hex digits. */
    static final String ADDR = "addr";

    /** Allows underscores, which containers have in their names. A last label of digits is a mistyped address. */
    private static final Pattern HOST =
            Pattern.compile("((?!-)[a-z0-9_-]{1,63}(?<!-)\\.)*(?![0-9]+\\.$)(?!-)[a-z0-9_-]{1,63}(?<!-)\\.");

    /** The timers of the SOA record are for secondary servers, of which there are none. */
    private static final long REFRESH_SECONDS = 3_600;

    private static final long RETRY_SECONDS = 600;
    private static final long EXPIRE_SECONDS = 86_400;

    private final Name domain;
    private final Name hostmaster;
    private final long ttl;

    RecordFactory(DnsConfig config) {
        domain = Name.fromConstantString(config.domain() + ".");
        hostmaster = below("hostmaster");
        ttl = config.ttl().toSeconds();
    }

    Name domain() {
        return domain;
    }

    private Name below(String labels) {
        return Name.fromConstantString(labels + "." + domain);
    }

    /**
     * Returns where an instance's address leads: an IP address in hex digits, or a host name with a final dot. Null for
     * any other text, and for an address with a zone, which means something only on its own host.
     */
    static @Nullable String target(String ip) {
        String hex = ip.contains("%") ? null : hex(ip);
        if (hex != null) {
            return hex;
        }
        String host = ip.toLowerCase(Locale.ROOT) + (ip.endsWith(".") ? "" : ".");
        return host.length() <= 254 && HOST.matcher(host).matches() ? host : null;
    }

    /** Returns null unless the text is an IP address. */
    static @Nullable String hex(String ip) {
        InetAddress address = IpAddresses.literal(ip);
        return address == null ? null : HexFormat.of().formatHex(address.getAddress());
    }

    static boolean isHost(String target) {
        return target.endsWith(".");
    }

    static boolean isWildcard(String hex) {
        return hex.chars().allMatch(digit -> digit == '0');
    }

    static boolean isIpv4(String hex) {
        return hex.length() == 8;
    }

    private Name name(String target) {
        return isHost(target) ? Name.fromConstantString(target) : below(target + "." + ADDR);
    }

    /** Returns the A or AAAA record of an address under its {@code addr} name. */
    Record address(String hex) {
        return address(name(hex), HexFormat.of().parseHex(hex));
    }

    private Record address(Name owner, byte[] bytes) {
        return bytes.length == 4
                ? new ARecord(owner, DClass.IN, ttl, bytes)
                : new AAAARecord(owner, DClass.IN, ttl, bytes);
    }

    /** Returns whether a label under {@code addr} spells an address. */
    static boolean isAddress(String label) {
        return (label.length() == 8 || label.length() == 32) && label.chars().allMatch(HexFormat::isHexDigit);
    }

    Record spelled(String label) {
        return address(domain, HexFormat.of().parseHex(label));
    }

    Record cname(String host) {
        return new CNAMERecord(domain, DClass.IN, ttl, name(host));
    }

    Record srv(int weight, int port, String target) {
        return new SRVRecord(domain, DClass.IN, ttl, 0, weight, port, name(target));
    }

    /** The answer to ANY (RFC 8482). */
    Record hinfo() {
        return new HINFORecord(domain, DClass.IN, ttl, "RFC8482", "");
    }

    Record ns(Name server) {
        return new NSRecord(domain, DClass.IN, ttl, server);
    }

    Record soa(Name server, long wallMillis) {
        long serial = wallMillis / 1000 & 0xffff_ffffL;
        return new SOARecord(
                domain,
                DClass.IN,
                ttl,
                server,
                hostmaster,
                serial,
                REFRESH_SECONDS,
                RETRY_SECONDS,
                EXPIRE_SECONDS,
                ttl);
    }
}
