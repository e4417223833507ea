package io.registry.server.ldap;

import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchEntry;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import io.registry.server.testkit.TestDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Makes a {@link TestDirectory} treat passwords as OpenLDAP's policy does, and records the binds. The test changes it
 * only between requests.
 */
final class SimulatedDirectory extends InMemoryOperationInterceptor {

    /** What an entry shows of a change of its passwords. */
    enum Shows {
        /** {@code pwdChangedTime}, under a policy that allows one password. */
        PASSWORD_TIME,
        /** {@code modifyTimestamp}. */
        MODIFICATION,
        NOTHING
    }

    static final class Account {
        final String name;
        final Shows shows;

        /** Counts the modifications of the entry. */
        volatile int version;

        volatile int generation;
        volatile boolean expired;
        private volatile boolean keepsFormer;
        private final List<String> failures = new ArrayList<>();

        private Account(String name, Shows shows) {
            this.name = name;
            this.shows = shows;
        }

        String password() {
            return name + generation;
        }

        String former() {
            return name + (generation - 1);
        }

        synchronized void changePassword(boolean keepFormer) {
            version++;
            generation++;
            keepsFormer = keepFormer;
            expired = false;
        }

        synchronized void removeFormer() {
            version++;
            keepsFormer = false;
        }

        boolean has(String password) {
            return password.equals(password()) || (keepsFormer && password.equals(former()));
        }

        boolean accepts(String password) {
            return !expired && has(password);
        }

        int shownVersion() {
            return shows == Shows.NOTHING ? 0 : version;
        }
    }

    /** A bind is {@code counted} if it brings the account closer to a lock. */
    record Bind(Account account, String password, boolean accepted, boolean counted) {}

    private final Map<String, Account> byDn = new ConcurrentHashMap<>();
    private final List<Bind> binds = new ArrayList<>();
    private int failures;
    volatile boolean down;

    Account add(String dn, String name, Shows shows) {
        Account account = new Account(name, shows);
        byDn.put(dn, account);
        return account;
    }

    synchronized List<Bind> takeBinds() {
        List<Bind> taken = List.copyOf(binds);
        binds.clear();
        return taken;
    }

    @Override
    public synchronized void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind) throws LDAPException {
        if (down) {
            throw new LDAPException(ResultCode.UNAVAILABLE);
        }
        Account account = Objects.requireNonNull(byDn.get(bind.getRequest().getBindDN()));
        String password = bind.getRequest().getPassword().stringValue();
        boolean wrong = !account.has(password);
        if (wrong) {
            account.failures.add(String.valueOf(++failures));
        } else {
            account.failures.clear();
        }
        binds.add(new Bind(account, password, account.accepts(password), wrong));
        if (!account.accepts(password)) {
            throw new LDAPException(ResultCode.INVALID_CREDENTIALS);
        }
        bind.setRequest(new SimpleBindRequest(TestDirectory.READER, TestDirectory.READER_PASSWORD));
    }

    @Override
    public synchronized void processSearchEntry(InMemoryInterceptedSearchEntry found) {
        Entry entry = found.getSearchEntry().duplicate();
        Account account = byDn.get(entry.getDN());
        if (account == null) {
            return;
        }
        entry.removeAttribute("modifyTimestamp");
        if (account.shows == Shows.PASSWORD_TIME) {
            entry.addAttribute("pwdChangedTime", String.valueOf(account.version));
            account.failures.forEach(time -> entry.addAttribute("pwdFailureTime", time));
        } else if (account.shows == Shows.MODIFICATION) {
            entry.addAttribute("modifyTimestamp", String.valueOf(account.version));
        }
        found.setSearchEntry(entry);
    }
}
