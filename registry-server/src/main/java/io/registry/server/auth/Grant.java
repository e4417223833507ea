package io.registry.server.auth;

import java.util.List;
import java.util.function.Predicate;

/**
 * A permission in its parts. The names may hold {@code *}, which stands for any text.
 *
 * @param name the service name or data id
 * @param services whether it covers services
 * @param configuration whether it covers configuration entries
 * @param actions of {@code register}, {@code discover} and {@code operate}
 */
public record Grant(
        String namespaceId,
        String groupName,
        String name,
        boolean services,
        boolean configuration,
        List<String> actions) {

    /** Returns a test of whether any of these names a resource, at a cost that does not grow with their number. */
    public static Predicate<Resource> anyOf(List<Grant> grants) {
        PermissionIndex index = PermissionIndex.of(
                grants.stream().map(PermissionPattern::reading).toList());
        return resource -> index.allows(Verb.DISCOVER, resource);
    }
}
