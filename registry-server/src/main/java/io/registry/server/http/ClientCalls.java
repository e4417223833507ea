package io.registry.server.http;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * The HTTP calls that client libraries need. Only these follow {@code registry.access.clients}, and accept an expired
 * login while its source is down. Every other route is an operator's. {@code docs/reference/access.md} names them too.
 */
final class ClientCalls {

    private static final Set<String> ALL = Set.of(
            "POST /v1/ns/instance",
            "DELETE /v1/ns/instance",
            "PUT /v1/ns/instance/beat",
            "GET /v1/ns/instance",
            "GET /v1/ns/instance/list",
            "GET /v1/ns/service",
            "GET /v1/ns/service/list",
            // The mirror of another registry asks for these names.
            "GET /v1/ns/service/names",
            "GET /v1/cs/configs",
            "POST /v1/cs/configs",
            "DELETE /v1/cs/configs",
            "POST /v1/cs/configs/listener",
            "POST /v2/ns/instance",
            "DELETE /v2/ns/instance",
            "PUT /v2/ns/instance/beat",
            "GET /v2/ns/instance",
            "GET /v2/ns/instance/list",
            "GET /v2/ns/service",
            "GET /v2/ns/service/list",
            "GET /v2/cs/config",
            "POST /v2/cs/config",
            "DELETE /v2/cs/config",
            "POST /v3/client/ns/instance",
            "DELETE /v3/client/ns/instance",
            "GET /v3/client/ns/instance/list",
            "GET /v3/client/cs/config",
            "GET /prometheus",
            "GET /prometheus/namespaceId/{}",
            "GET /prometheus/namespaceId/{}/service/{}",
            "POST /eureka/apps/{}",
            "PUT /eureka/apps/{}/{}",
            "DELETE /eureka/apps/{}/{}",
            // Applications change their own status and metadata with these three.
            "PUT /eureka/apps/{}/{}/status",
            "DELETE /eureka/apps/{}/{}/status",
            "PUT /eureka/apps/{}/{}/metadata",
            "GET /eureka/apps",
            "GET /eureka/apps/delta",
            "GET /eureka/apps/{}",
            "GET /eureka/apps/{}/{}",
            "GET /eureka/instances/{}",
            "GET /eureka/vips/{}",
            "GET /eureka/svips/{}");

    private static final Pattern VARIABLE = Pattern.compile("\\{\\w+}");
    private static final Pattern EUREKA_ALIAS = Pattern.compile("^/eureka/(v2|ns/\\{}/\\{})/");

    private ClientCalls() {}

    /** Returns whether the route with this method and path pattern is a client call. */
    static boolean contains(String method, String path) {
        String unnamed = VARIABLE.matcher(path).replaceAll("{}");
        return ALL.contains(method + " " + EUREKA_ALIAS.matcher(unnamed).replaceFirst("/eureka/"));
    }
}
