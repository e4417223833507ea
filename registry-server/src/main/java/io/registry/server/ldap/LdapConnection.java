package io.registry.server.ldap;

import io.registry.client.tls.TlsContexts;
import io.registry.server.auth.GroupRoles;
import io.registry.server.auth.LoginSource;
import io.registry.server.auth.LoginSource.RefusedException;
import io.registry.server.auth.PasswordMemory;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.AuthenticationException;
import javax.naming.Context;
import javax.naming.InvalidNameException;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.NoPermissionException;
import javax.naming.OperationNotSupportedException;
import javax.naming.PartialResultException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InvalidAttributeValueException;
import javax.naming.directory.SearchControls;
import javax.naming.directory.SearchResult;
import javax.naming.ldap.LdapContext;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.naming.ldap.StartTlsRequest;
import javax.naming.ldap.StartTlsResponse;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of one login at one address. Each reports its outcome, so a test of the settings runs the code of a login.
 *
 * <p><b>Threading</b>: one thread; blocks until the timeout at most.
 */
// Only attributes are read, under names from the settings; no Java object is built from an entry.
@SuppressWarnings("BanJNDI")
final class LdapConnection implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LdapConnection.class);
    private static final String MEMBER_OF = "memberOf";

    /** The ids that survive a rename, in OpenLDAP, Active Directory and 389 Directory Server. */
    private static final List<String> IDS = List.of("entryUUID", "objectGUID", "nsUniqueId");

    private static final String CHANGED = "pwdChangedTime";

    /** When the password was set, in Active Directory and under OpenLDAP's password policy. */
    private static final List<String> PASSWORD_TIMES = List.of("pwdLastSet", CHANGED);

    /** Active Directory takes these in place of a DN, the first with a domain before or behind it. */
    private static final List<String> BIND_NAMES = List.of("sAMAccountName", "userPrincipalName");

    private static final String MODIFIED = "modifyTimestamp";
    private static final String FAILED = "pwdFailureTime";
    private static final String LOCKED = "pwdAccountLockedTime";
    private static final String GROUP_TYPE = "groupType";
    private static final String IS_GROUP =
            "(|(objectClass=group)(objectClass=groupOfNames)(objectClass=groupOfUniqueNames)(objectClass=posixGroup)(member=*))";

    /** {@code detail} is what the step has found, or why it has failed. */
    record Step(String url, String step, boolean ok, String detail) {}

    /**
     * A user's entry. The user has the names of their groups, and also the DNs of those that a mapping may mean.
     *
     * @param ignored the groups that have a mapped name and yet do not count
     * @param locked whether even the right password may be called wrong
     * @param reader whether this is the account that searches
     */
    record Entry(
            String dn,
            LoginSource.User user,
            List<Problem> ignored,
            PasswordMemory.Entry password,
            boolean locked,
            boolean reader) {}

    @FunctionalInterface
    private interface Action<T> {
        T run() throws NamingException, IOException, RefusedException;
    }

    private final LdapConfig config;
    private final URI url;
    private final BoundedSocket socket;
    private final Consumer<Step> steps;
    private @Nullable LdapContext context;

    LdapConnection(LdapConfig config, URI url, LongSupplier nanos, Consumer<Step> steps) {
        this.config = config;
        this.url = url;
        this.socket = new BoundedSocket(config.timeout(), nanos);
        this.steps = steps;
    }

    URI url() {
        return url;
    }

    void open(TlsContexts tls) throws IOException, RefusedException {
        boolean ldaps = url.getScheme().equals("ldaps");
        SSLSocketFactory secure = ldaps || config.startTls()
                ? step("trust", tls::http, any -> Objects.toString(config.trustCertificate(), "JDK"))
                : null;
        int defaultPort = ldaps ? 636 : 389;
        step("connect", () -> {
            socket.connectTo(url.getHost(), url.getPort() < 0 ? defaultPort : url.getPort());
            if (!ldaps) {
                speakOver(socket);
            }
            return socket.getInetAddress().getHostAddress();
        });
        if (secure != null) {
            step("tls", () -> ldaps ? handshake(secure) : startTls(secure));
        }
    }

    private void speakOver(Socket connected) throws NamingException {
        context = LdapSockets.open(
                connected,
                Map.ofEntries(
                        Map.entry(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.ldap.LdapCtxFactory"),
                        Map.entry(Context.PROVIDER_URL, url.toString()),
                        Map.entry(Context.SECURITY_AUTHENTICATION, "none"),
                        Map.entry(Context.REFERRAL, "ignore"),
                        Map.entry("java.naming.ldap.version", "3"),
                        Map.entry("java.naming.ldap.derefAliases", "never"),
                        Map.entry("java.naming.ldap.attributes.binary", "objectGUID"),
                        Map.entry(
                                "com.sun.jndi.ldap.read.timeout",
                                String.valueOf(config.timeout().toMillis()))));
    }

    private String handshake(SSLSocketFactory factory) throws IOException, NamingException {
        SSLSocket secure = (SSLSocket) factory.createSocket(socket, url.getHost(), socket.getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("LDAPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        speakOver(secure);
        return secure.getSession().getProtocol();
    }

    /** Here the provider checks the host name. */
    private String startTls(SSLSocketFactory factory) throws IOException, NamingException {
        return ((StartTlsResponse) context().extendedOperation(new StartTlsRequest()))
                .negotiate(factory)
                .getProtocol();
    }

    void bindAsReader() throws IOException, RefusedException {
        step("bind", () -> bind(config.bindDn(), config.bindPassword()));
    }

    private String bind(String dn, String password) throws NamingException, RefusedException {
        context().addToEnvironment(Context.SECURITY_AUTHENTICATION, "simple");
        context().addToEnvironment(Context.SECURITY_PRINCIPAL, dn);
        context().addToEnvironment(Context.SECURITY_CREDENTIALS, password);
        try {
            context().reconnect(null);
        } catch (AuthenticationException | OperationNotSupportedException | InvalidAttributeValueException e) {
            // The result codes 49, 53 and 19; some directories use the last two for disabled and locked accounts.
            throw new RefusedException(e.getExplanation());
        }
        return dn;
    }

    void readBase() throws IOException, RefusedException {
        step("base", () -> {
            context().getAttributes(new LdapName(config.base()), new String[0]);
            return config.base();
        });
    }

    Entry find(String login, GroupRoles roles) throws IOException, RefusedException {
        SearchResult found = step("user", () -> onlyMatch(login), SearchResult::getNameInNamespace);
        return step(
                "groups",
                () -> entry(found, login, roles),
                entry -> Stream.concat(
                                entry.user().groups().stream(),
                                entry.ignored().stream().map(Problem::text))
                        .collect(Collectors.joining("; ")));
    }

    /**
     * Makes the searches of {@link #find} for a user and a group with a random name. With real ones, whoever can make an
     * entry large or slow could feign an outage.
     */
    void findNobody(String name, GroupRoles roles) throws IOException, RefusedException {
        step("user", () -> matches(name), found -> "");
        step(
                "groups",
                () -> {
                    LdapName group = new LdapName(groupSearchBase());
                    group.add(new Rdn("cn", name));
                    groupsWith(group.toString(), name);
                    return groupsNamedLike(roles.mappings().isEmpty() ? List.of() : List.of(group));
                },
                found -> "");
    }

    private List<SearchResult> matches(String login) throws NamingException {
        String[] attributes = Stream.of(
                        IDS,
                        PASSWORD_TIMES,
                        BIND_NAMES,
                        List.of(config.userAttribute(), MEMBER_OF, MODIFIED, FAILED, LOCKED))
                .flatMap(List::stream)
                .distinct()
                .toArray(String[]::new);
        return search(config.base(), config.userFilter(), attributes, 2, login);
    }

    private SearchResult onlyMatch(String login) throws NamingException, RefusedException {
        String query = config.userFilter().replace("{0}", login) + " under " + config.base();
        List<SearchResult> found = matches(login);
        if (found.size() != 1) {
            throw new RefusedException((found.isEmpty() ? "no entry matches " : "several entries match ") + query);
        }
        return found.get(0);
    }

    private Entry entry(SearchResult found, String login, GroupRoles roles) throws NamingException {
        String dn = found.getNameInNamespace();
        String name = values(found, config.userAttribute()).stream()
                .sorted()
                .findFirst()
                .orElse(login.strip());
        List<String> groupDns = values(found, MEMBER_OF);
        groupsWith(dn, name).forEach(group -> groupDns.add(group.getNameInNamespace()));
        LdapName groupBase = new LdapName(config.groupBase());
        Set<String> groups = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        Set<LdapName> own = new TreeSet<>();
        for (String groupDn : groupDns) {
            own.add(normalized(groupDn));
        }
        own.removeIf(group -> group.isEmpty() || !group.startsWith(groupBase));
        List<Problem> ignored = new ArrayList<>();
        List<SearchResult> similar = groupsNamedLike(own.stream()
                .filter(group -> isMapped(group, roles) && !isImitation(group, roles))
                .toList());
        for (LdapName group : own) {
            groups.addAll(namesThatCount(group, similar, roles, ignored::add));
        }
        return new Entry(
                dn,
                new LoginSource.User(id(found), name.toLowerCase(Locale.ROOT), groups),
                ignored,
                passwordState(found),
                !values(found, LOCKED).isEmpty(),
                isReader(found));
    }

    private boolean isReader(SearchResult entry) throws NamingException {
        String reader = config.bindDn();
        try {
            return new LdapName(reader).equals(new LdapName(entry.getNameInNamespace()));
        } catch (InvalidNameException notADn) {
            String withoutDomain = reader.replaceAll(".*\\\\|@.*", "");
            for (String attribute : BIND_NAMES) {
                if (values(entry, attribute).stream()
                        .anyMatch(name -> name.equalsIgnoreCase(reader) || name.equalsIgnoreCase(withoutDomain))) {
                    return true;
                }
            }
            return false;
        }
    }

    private String groupSearchBase() {
        return config.groupBase().isEmpty() ? config.base() : config.groupBase();
    }

    private List<SearchResult> groupsWith(String dn, String name) throws NamingException {
        return config.groupFilter().isEmpty()
                ? List.of()
                : search(groupSearchBase(), config.groupFilter(), new String[0], 0, dn, name);
    }

    private static boolean isMapped(LdapName group, GroupRoles roles) {
        return roles.names(leaf(group).getValue().toString()) || roles.names(group.toString());
    }

    private static boolean isImitation(LdapName group, GroupRoles roles) {
        return roles.isImitatedBy(leaf(group).getValue().toString()) || roles.isImitatedBy(group.toString());
    }

    private static List<String> namesThatCount(
            LdapName group, List<SearchResult> similar, GroupRoles roles, Consumer<Problem> ignored)
            throws NamingException {
        String name = leaf(group).getValue().toString();
        if (!isMapped(group, roles)) {
            return List.of(name);
        }
        if (isImitation(group, roles)) {
            return List.of();
        }
        Set<LdapName> namesakes = new TreeSet<>(Set.of(group));
        for (SearchResult each : similar) {
            LdapName other = normalized(each.getNameInNamespace());
            // The sign bit marks a security group.
            if (values(each, GROUP_TYPE).stream().anyMatch(type -> type.matches("\\d{1,9}"))) {
                namesakes.remove(other);
            } else if (leaf(other).equals(leaf(group))) {
                namesakes.add(other);
            }
        }
        if (!namesakes.contains(group)) {
            ignored.accept(Reason.DISTRIBUTION_LIST.warning(group.toString()));
            return List.of();
        }
        if (namesakes.size() > 1 && roles.names(name)) {
            String all = namesakes.stream().map(LdapName::toString).collect(Collectors.joining("; "));
            ignored.accept(Reason.AMBIGUOUS_GROUP.warning(name.toLowerCase(Locale.ROOT), Map.of("groups", all)));
        }
        // A name that reads like a DN or a provider's path must not pass for that group.
        return namesakes.size() > 1 || name.contains("=") || name.startsWith("/")
                ? List.of(group.toString())
                : List.of(name, group.toString());
    }

    /** Makes one search per domain, so that a login with many groups takes no more requests than a probe. */
    private List<SearchResult> groupsNamedLike(List<LdapName> groups) throws NamingException {
        Map<List<String>, Set<Rdn>> namesByBases = new HashMap<>();
        for (LdapName group : groups) {
            namesByBases
                    .computeIfAbsent(basesOfNamesakes(group), any -> new TreeSet<>())
                    .add(leaf(group));
        }
        List<SearchResult> found = new ArrayList<>();
        for (Map.Entry<List<String>, Set<Rdn>> each : namesByBases.entrySet()) {
            found.addAll(groupsNamed(each.getValue(), each.getKey()));
        }
        return found;
    }

    /** Without a base for groups, {@code memberOf} may name any group of its domain. */
    private List<String> basesOfNamesakes(LdapName group) {
        long domain = group.getRdns().stream()
                .takeWhile(part -> part.getType().equalsIgnoreCase("dc"))
                .count();
        return config.groupBase().isEmpty()
                ? List.of(group.getPrefix((int) Math.max(1, domain)).toString(), config.base())
                : List.of(config.groupBase());
    }

    /** Searches the first of the bases that is not hidden. */
    private List<SearchResult> groupsNamed(Collection<Rdn> names, List<String> bases) throws NamingException {
        StringBuilder anyName = new StringBuilder();
        List<Object> arguments = new ArrayList<>();
        for (Rdn name : names) {
            anyName.append("(" + name.getType() + "={" + arguments.size() + "})");
            arguments.add(name.getValue());
        }
        String filter = "(&(|" + anyName + ")" + IS_GROUP + ")";
        for (String base : bases) {
            try {
                return search(base, filter, new String[] {GROUP_TYPE}, 0, arguments.toArray());
            } catch (NameNotFoundException | NoPermissionException | PartialResultException e) {
                LOG.debug("groups are hidden from the account that searches: base={}", base, e);
            }
        }
        return List.of();
    }

    private static Rdn leaf(LdapName name) {
        return name.getRdn(name.size() - 1);
    }

    private static LdapName normalized(String dn) throws NamingException {
        return new LdapName(new LdapName(dn).getRdns());
    }

    private static PasswordMemory.Entry passwordState(SearchResult entry) throws NamingException {
        List<String> times = new ArrayList<>();
        for (String attribute : PASSWORD_TIMES) {
            times.addAll(values(entry, attribute));
        }
        List<String> failures = values(entry, FAILED);
        // Where failed binds are noted in the entry, they may count as modifications.
        List<String> version = times.isEmpty() && failures.isEmpty() ? values(entry, MODIFIED) : times;
        // Active Directory accepts the former password for a while, so its time is not exact.
        boolean exact = !values(entry, CHANGED).isEmpty();
        return new PasswordMemory.Entry(id(entry), version.toString(), exact, Set.copyOf(failures));
    }

    private static String id(SearchResult entry) throws NamingException {
        for (String attribute : IDS) {
            List<String> values = values(entry, attribute);
            if (!values.isEmpty()) {
                return values.get(0);
            }
        }
        return entry.getNameInNamespace().toLowerCase(Locale.ROOT);
    }

    void checkPassword(Entry entry, String password) throws IOException, RefusedException {
        step("password", () -> {
            // A directory may take such a bind for an anonymous one, and report success.
            if (password.isEmpty() || password.contains("\0")) {
                throw new RefusedException("the password is empty or has a NUL character");
            }
            return bind(entry.dn(), password);
        });
    }

    /** Searches a subtree for at most {@code max} entries, or for all if that is 0. The provider escapes the arguments. */
    private List<SearchResult> search(String base, String filter, String[] attributes, int max, Object... arguments)
            throws NamingException {
        SearchControls controls = new SearchControls(SearchControls.SUBTREE_SCOPE, max, 0, attributes, false, false);
        List<SearchResult> found = new ArrayList<>();
        NamingEnumeration<SearchResult> results = context().search(new LdapName(base), filter, arguments, controls);
        try {
            while ((max == 0 || found.size() < max) && results.hasMore()) {
                found.add(results.next());
            }
        } catch (PartialResultException e) {
            // Active Directory ends a search of its root with references to other partitions, which are not followed.
            // A result code means that the base itself is elsewhere.
            if (String.valueOf(e.getExplanation()).contains("error code")) {
                throw e;
            }
        } finally {
            results.close();
        }
        return found;
    }

    private static List<String> values(SearchResult entry, String name) throws NamingException {
        List<String> values = new ArrayList<>();
        Attribute attribute = entry.getAttributes().get(name);
        for (int i = 0; attribute != null && i < attribute.size(); i++) {
            Object value = attribute.get(i);
            values.add(value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value.toString());
        }
        return values;
    }

    private void step(String name, Action<String> action) throws IOException, RefusedException {
        step(name, action, detail -> detail);
    }

    private <T> T step(String name, Action<T> action, Function<T, String> detail) throws IOException, RefusedException {
        try {
            T result = action.run();
            steps.accept(new Step(url.toString(), name, true, detail.apply(result)));
            return result;
        } catch (RefusedException e) {
            steps.accept(new Step(url.toString(), name, false, String.valueOf(e.getMessage())));
            throw e;
        } catch (NamingException | IOException | IllegalArgumentException e) {
            String cause = UntrustedText.sanitize(Objects.requireNonNullElse(socket.exceeded(), cause(e)), 300);
            steps.accept(new Step(url.toString(), name, false, cause));
            throw new IOException(url + ", " + name + ": " + cause, e);
        }
    }

    private static String cause(Throwable failure) {
        Throwable deeper = failure.getCause();
        if (deeper != null) {
            return cause(deeper);
        }
        if (failure instanceof GeneralSecurityException) {
            return "its certificate is not accepted: " + failure.getMessage();
        }
        return failure instanceof UnknownHostException
                ? "unknown host"
                : Objects.requireNonNullElse(failure.getMessage(), "the connection was closed");
    }

    private LdapContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public void close() {
        try (socket) {
            if (context != null) {
                context.close();
            }
        } catch (NamingException | IOException e) {
            LOG.debug("LDAP connection not closed in order: url={}", url, e);
        }
    }
}
