package io.registry.server.auth;

import io.registry.server.core.model.account.Account;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Says which roles the groups of a {@link LoginSource} give. */
public record GroupRoles(List<Mapping> mappings) {

    public record Mapping(String group, String role) {}

    public GroupRoles {
        mappings = List.copyOf(mappings);
    }

    public Set<String> all() {
        return roles(group -> true);
    }

    public Set<String> of(LoginSource.User user) {
        return roles(user.groups()::contains);
    }

    /** Returns whether a mapping has this name, in any case. */
    public boolean names(String group) {
        return !roles(group::equalsIgnoreCase).isEmpty();
    }

    /** Ignoring case, Java takes a dotless i or a long s for an ASCII letter, while a directory may not. */
    public boolean isImitatedBy(String group) {
        Predicate<String> ascii = StandardCharsets.US_ASCII.newEncoder()::canEncode;
        return !ascii.test(group) && !roles(ascii.and(group::equalsIgnoreCase)).isEmpty();
    }

    /** Returns the groups to store. The DN of one that is mapped by name is among them, so that its mapping can change to it. */
    List<String> mappedGroups(LoginSource.User user) {
        return user.groups().stream()
                .filter(group -> names(group) || names(group.replaceFirst("^\\w+=([^,]+),.*", "$1")))
                .toList();
    }

    /** Returns the roles of the last login that are still mapped. If its groups were not stored, any group will do. */
    List<String> remaining(Account.External user) {
        Set<String> mapped =
                roles(group -> user.groups().isEmpty() || user.groups().stream().anyMatch(group::equalsIgnoreCase));
        return user.groupRoles().stream().filter(mapped::contains).toList();
    }

    private Set<String> roles(Predicate<String> isMember) {
        return mappings.stream()
                .filter(each -> isMember.test(each.group()))
                .map(Mapping::role)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
