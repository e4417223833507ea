package io.registry.server.core.member;

import io.registry.api.text.Hosts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.Attributes;
import javax.naming.directory.InitialDirContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves member addresses through DNS. A name that starts with an underscore, such as {@code
 * _registry._tcp.example.org}, is resolved through SRV records. {@code *.name} takes only the hosts from the SRV records
 * of {@code name}, which for a headless service of Kubernetes are its pods. If resolution fails, the previous addresses
 * stay in effect.
 */
public final class MemberNames implements MemberLookup {

    /** The name servers that the machine uses. */
    public static final String SYSTEM = "dns:";

    private static final String PODS = "*.";

    private static final Logger LOG = LoggerFactory.getLogger(MemberNames.class);

    private final String name;
    private final int port;
    private final int expected;
    private final String server;
    private final LongAdder errors = new LongAdder();
    private volatile List<String> lastGood = List.of();
    private String lastError = "";

    /**
     * Creates a DNS lookup.
     *
     * @param port the port of every address; SRV records carry their own
     * @param expected the number of nodes needed to found a cluster
     * @param server the name server for SRV records, such as {@code dns://10.0.0.53}, or {@link #SYSTEM}
     */
    public MemberNames(String name, int port, int expected, String server) {
        this.name = name;
        this.port = port;
        this.expected = expected;
        this.server = server;
    }

    public static boolean isService(String name) {
        return name.startsWith("_");
    }

    @Override
    public List<String> addresses() {
        try {
            List<String> found = isService(name) || name.startsWith(PODS) ? services() : hosts();
            if (!found.equals(lastGood)) {
                lastGood = found;
                LOG.info("discovered member addresses {}: name={}", found, name);
            }
            lastError = "";
        } catch (UnknownHostException | NamingException | IllegalArgumentException e) {
            String why = e.toString();
            if (!why.equals(lastError)) {
                lastError = why;
                errors.increment();
                LOG.warn(
                        "cannot resolve members, keeping the previous addresses: name={} cause={} kept={}",
                        name,
                        why,
                        lastGood);
            }
        }
        return lastGood;
    }

    private List<String> hosts() throws UnknownHostException {
        TreeSet<String> found = new TreeSet<>();
        for (InetAddress address : InetAddress.getAllByName(name)) {
            String host = address.getHostAddress().replaceFirst("%.*", "");
            found.add(Hosts.bracketed(host) + ":" + port);
        }
        return List.copyOf(found);
    }

    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // only text records are read; JNDI requires a Hashtable
    private List<String> services() throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, server);
        environment.put("com.sun.jndi.dns.timeout.initial", "1000");
        environment.put("com.sun.jndi.dns.timeout.retries", "2");
        InitialDirContext context = new InitialDirContext(environment);
        try {
            Attributes attributes =
                    context.getAttributes(isService(name) ? name : name.substring(PODS.length()), new String[] {"SRV"});
            Attribute records = attributes.get("SRV");
            TreeSet<String> found = new TreeSet<>();
            for (String record : texts(records)) {
                // Priority, weight, port and host, which ends with a dot.
                String[] parts = record.split(" ", -1);
                if (parts.length != 4) {
                    throw new IllegalArgumentException("service record: " + record + " (expected: four parts)");
                }
                found.add(MemberAddress.read(
                        parts[3].replaceFirst("\\.$", "") + ":" + (isService(name) ? parts[2] : port)));
            }
            if (found.isEmpty()) {
                throw new IllegalArgumentException(name + ": no service records (expected: one for each member)");
            }
            return List.copyOf(found);
        } finally {
            context.close();
        }
    }

    private static List<String> texts(Attribute records) throws NamingException {
        List<String> texts = new ArrayList<>();
        if (records != null) {
            NamingEnumeration<?> all = records.getAll();
            while (all.hasMore()) {
                texts.add(String.valueOf(all.next()));
            }
        }
        return texts;
    }

    @Override
    public int foundingSize() {
        return expected;
    }

    @Override
    public long errors() {
        return errors.sum();
    }

    @Override
    public String describe() {
        return name;
    }
}
