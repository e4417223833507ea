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

    static final class Account {
        final String name;

        /** Whether the entry has {@code pwdChangedTime}. Without it, nothing shows that the password has changed. */
        final boolean dated;

        volatile int generation;
        volatile boolean expired;
        private final List<String> failures = new ArrayList<>();

        private Account(String name, boolean dated) {
            this.name = name;
            this.dated = dated;
        }

        String password() {
            return name + generation;
        }

        synchronized void changePassword() {
            generation++;
            expired = false;
        }

        boolean accepts(String password) {
            return !expired && password.equals(password());
        }
    }

    /** A bind is {@code counted} if it brings the account closer to a lock. */
    record Bind(Account account, String password, boolean accepted, boolean counted) {}

    private final Map<String, Account> byDn = new ConcurrentHashMap<>();
    private final List<Bind> binds = new ArrayList<>();
    private int failures;
    volatile boolean down;

    Account add(String dn, String name, boolean dated) {
        Account account = new Account(name, dated);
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
        boolean wrong = !password.equals(account.password());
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
        if (account != null && account.dated) {
            entry.addAttribute("pwdChangedTime", String.valueOf(account.generation));
            account.failures.forEach(time -> entry.addAttribute("pwdFailureTime", time));
            found.setSearchEntry(entry);
        }
    }
}
