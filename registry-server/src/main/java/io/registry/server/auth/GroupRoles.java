package io.registry.server.auth;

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

    private Set<String> roles(Predicate<String> isMember) {
        return mappings.stream()
                .filter(each -> isMember.test(each.group()))
                .map(Mapping::role)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
