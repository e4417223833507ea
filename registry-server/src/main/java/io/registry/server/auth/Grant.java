package io.registry.server.auth;

import java.util.List;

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

    public boolean covers(Resource resource) {
        return (resource.configuration() ? configuration : services)
                && Glob.fits(namespaceId, resource.namespace())
                && Glob.fits(groupName, resource.group())
                && Glob.fits(name, resource.service());
    }
}
