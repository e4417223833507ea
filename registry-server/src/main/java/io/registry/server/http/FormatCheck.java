package io.registry.server.http;

import static io.registry.server.http.RejectedRequest.ifMalformed;

import io.registry.api.check.Names;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.model.Fault;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates parameter formats before any handler runs. {@link Names} defines the rules and messages; the choice and
 * order of parameters follow Nacos. The core validates what it stores, and does not rely on this.
 */
final class FormatCheck {

    /** The same limit as for a namespace's display name. */
    private static final int APP_MAX = 256;

    private static final List<String> CONFIGURATION =
            List.of("/v1/cs/", "/v2/cs/", "/v3/client/cs/", "/v3/admin/cs/", "/v3/console/cs/");

    private FormatCheck() {}

    /**
     * Rejects the first malformed parameter. Blank values are skipped.
     *
     * @throws RejectedRequest with Nacos's message
     * @throws io.registry.api.error.RegistryException if a list is too long
     */
    static void check(HttpCall call, NacosDialect dialect) {
        Params params = call.params();
        if (dialect != NacosDialect.NAMING_V1) {
            ifMalformed(displayName(params.raw("namespaceShowName")), Fault.NAMESPACE_NAME);
            ifMalformed(displayName(params.raw("namespaceName")), Fault.NAMESPACE_NAME);
            ifMalformed(Names.formatNamespace(params.raw("customNamespaceId")), Fault.NAMESPACE_ID);
            ifMalformed(Names.formatNamespace(params.raw("namespace")), Fault.NAMESPACE_ID);
        }
        String namespace = params.raw("namespaceId");
        if (isAboutConfiguration(call.path())) {
            // Entries have their own rules for names, and a search takes patterns.
            ifMalformed(
                    Names.formatNamespace(namespace == null ? null : namespace.replace("*", "")), Fault.NAMESPACE_ID);
        } else {
            ifMalformed(Names.formatNamespace(namespace), Fault.NAMESPACE_ID);
            service(params);
        }
        if (call.path().endsWith("/list")) {
            // Here clusterName holds several clusters, and Nacos does not validate them individually.
            NodeLimits.checkText("clusterName", params.raw("clusterName"), Names.CLUSTERS_MAX);
            NodeLimits.checkText("app", params.raw("app"), APP_MAX);
        } else {
            ifMalformed(Names.formatCluster(first(params, "clusterName", "cluster")), Fault.CLUSTER_NAME);
        }
        clusters(params.raw("clusters"));
        ifMalformed(Names.formatIp(params.raw("ip")), Fault.HOST);
        ifMalformed(Names.formatPort(first(params, "port", "checkPort")), Fault.PORT);
    }

    private static boolean isAboutConfiguration(String path) {
        for (String prefix : CONFIGURATION) {
            if (path.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    private static void service(Params params) {
        String service = nameOrPattern(params, "serviceName", "serviceNameParam");
        String group = nameOrPattern(params, "groupName", "groupNameParam");
        if (service != null) {
            int separator = service.indexOf(ServiceKey.SEPARATOR);
            if (separator >= 0) {
                group = service.substring(0, separator);
                service = service.substring(separator + ServiceKey.SEPARATOR.length());
            }
            ifMalformed(Names.formatService(service), Fault.SERVICE_NAME);
        }
        ifMalformed(Names.formatGroup(group), Fault.GROUP_NAME);
    }

    private static void clusters(@Nullable String names) {
        if (names == null) {
            return;
        }
        NodeLimits.checkText("clusters", names, Names.CLUSTERS_MAX);
        int start = 0;
        while (start <= names.length()) {
            int comma = names.indexOf(',', start);
            int end = comma < 0 ? names.length() : comma;
            ifMalformed(Names.formatCluster(names.substring(start, end)), Fault.CLUSTER_NAME);
            start = end + 1;
        }
    }

    /** Validates a namespace's display name: at most 256 characters, none of {@code @ # $ % ^ & *}. */
    private static @Nullable String displayName(@Nullable String value) {
        if (value == null || value.isBlank()) {
            return null;
        }
        if (value.length() > 256) {
            return "Param 'namespaceShowName' is illegal, the param length should not exceed 256.";
        }
        for (int i = 0; i < value.length(); i++) {
            if ("@#$%^&*".indexOf(value.charAt(i)) >= 0) {
                return "Param 'namespaceShowName' is illegal, illegal characters should not appear in the param. It has '"
                        + value.charAt(i) + "' (expected: none of @#$%^&*)";
            }
        }
        return null;
    }

    /** Returns the name, or else the search pattern without its wildcards. */
    private static @Nullable String nameOrPattern(Params params, String name, String patternName) {
        String value = params.raw(name);
        String pattern = value == null ? params.raw(patternName) : null;
        return pattern == null ? value : pattern.replace("*", "");
    }

    /** Handlers read a blank parameter as absent, and then use the other one. */
    private static @Nullable String first(Params params, String name, String otherName) {
        return params.raw(params.text(name) == null ? otherName : name);
    }
}
