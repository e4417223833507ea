package io.registry.server.testkit;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.Modification;
import com.unboundid.ldap.sdk.ModificationType;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** UnboundID's in-memory directory on loopback. It has no schema, so entries may look like those of any product. */
public final class TestDirectory implements AutoCloseable {

    public static final String BASE = "dc=example,dc=org";
    public static final String READER = "cn=reader," + BASE;
    public static final String READER_PASSWORD = "hush-of-the-reader";

    private final InMemoryDirectoryServer server;
    private final List<String> binds = new CopyOnWriteArrayList<>();

    public TestDirectory() throws LDAPException {
        this(config -> {});
    }

    @FunctionalInterface
    public interface Setup {
        void change(InMemoryDirectoryServerConfig config) throws LDAPException;
    }

    public TestDirectory(Setup setup) throws LDAPException {
        InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig(BASE);
        config.setSchema(null);
        config.addAdditionalBindCredentials(READER, READER_PASSWORD);
        config.setListenerConfigs(
                InMemoryListenerConfig.createLDAPConfig("ldap", InetAddress.getLoopbackAddress(), 0, null));
        config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
            @Override
            public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind) {
                binds.add(bind.getRequest().getBindDN());
            }
        });
        setup.change(config);
        server = new InMemoryDirectoryServer(config);
        Entry root = new Entry(BASE);
        root.addAttribute("objectClass", "top");
        server.add(root);
        add("ou=people");
        add("ou=east,ou=people");
        add("ou=groups");
        add("cn=ops,ou=groups");
        add("cn=Dev,ou=groups");
        server.startListening();
    }

    public static String password(String user) {
        return "hush-" + user;
    }

    /** Adds an entry below the base, with attributes given as names and values in turn, and returns its DN. */
    public String add(String name, String... attributes) throws LDAPException {
        Entry entry = new Entry(name + "," + BASE);
        entry.addAttribute("objectClass", "top");
        for (int i = 0; i < attributes.length; i += 2) {
            entry.addAttribute(attributes[i], attributes[i + 1]);
        }
        server.add(entry);
        return entry.getDN();
    }

    /** Adds a person in a nested unit, and returns the DN. The groups are {@code ops} and {@code dev}. */
    public String person(String user, String... groups) throws LDAPException {
        String dn = add("uid=" + user + ",ou=east,ou=people", "uid", user, "userPassword", password(user));
        for (String group : groups) {
            member(ModificationType.ADD, group, dn);
        }
        return dn;
    }

    public void member(ModificationType change, String group, String dn) throws LDAPException {
        server.modify("cn=" + group + ",ou=groups," + BASE, new Modification(change, "member", dn));
    }

    public int binds(String dn) {
        return Collections.frequency(binds, dn);
    }

    public InMemoryDirectoryServer server() {
        return server;
    }

    public int port() {
        return server.getListenPort("ldap");
    }

    /** Returns the options of a server that uses the directory on a port, and further ones. */
    public static String[] options(int port, String... more) {
        return Stream.concat(
                        Stream.of(
                                "--registry.access.ldap.url=ldap://127.0.0.1:" + port,
                                "--registry.access.ldap.base=" + BASE,
                                "--registry.access.ldap.bind-dn=" + READER,
                                "--registry.access.ldap.bind-password=" + READER_PASSWORD),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    @Override
    public void close() {
        server.shutDown(true);
    }
}
