package io.registry.server.ldap;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the directory.
 *
 * @param urls replicas of one directory
 * @param bindDn the account that searches; empty to search anonymously
 * @param userFilter has {@code {0}} for the login name
 * @param groupBase limits the groups that count; empty to search {@code base} and take every {@code memberOf}
 * @param groupFilter has {@code {0}} for the user's DN and {@code {1}} for their name; empty for no search
 * @param timeout for all that a login asks of one address
 */
public record LdapConfig(
        List<URI> urls,
        boolean startTls,
        @Nullable Path trustCertificate,
        String bindDn,
        String bindPassword,
        String base,
        String userAttribute,
        String userFilter,
        String groupBase,
        String groupFilter,
        Duration timeout) {

    @Override
    public String toString() {
        return "LdapConfig[" + urls + ", " + bindDn + ", ***]";
    }
}
