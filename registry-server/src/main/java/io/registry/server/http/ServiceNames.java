package io.registry.server.http;

import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.Traffic;
import org.jspecify.annotations.Nullable;

/** Resolves {@code serviceName} and {@code groupName} to a service. A {@code group@@} prefix takes precedence. */
public final class ServiceNames {

    public static final Param.Given<String> NAMESPACE =
            Param.text("namespaceId", "The namespace.").orElse(ServiceKey.DEFAULT_NAMESPACE);
    public static final Param.Given<String> GROUP =
            Param.text("groupName", "The group.").orElse(ServiceKey.DEFAULT_GROUP);
    public static final Param<String> NAME = Param.text("serviceName", "The service, as name or group@@name.");

    public static final ParamGroup<ServiceKey> SERVICE = service(NAME.required());
    /** See {@link Param#argument}. */
    public static final ParamGroup<ServiceKey> SERVICE_ARGUMENT = service(NAME.argument());

    private static final String FORM =
            "Param 'serviceName' is illegal, it should be format as 'groupName@@serviceName'";
    private static final String NO_GROUP = "Param 'serviceName' is illegal, groupName can't be empty";

    /** A service, or without one {@link Traffic#defaultOf} a namespace. */
    public static final ParamGroup<ServiceKey> SERVICE_OR_DEFAULT =
            ParamGroup.of(ServiceNames::scope, NAME, GROUP, NAMESPACE);

    private ServiceNames() {}

    /** Returns the parameters that name a service, with a variant of {@link #NAME}. */
    public static ParamGroup<ServiceKey> service(Param.Given<String> name) {
        return ParamGroup.of(params -> key(params, params.get(name)), name, GROUP, NAMESPACE);
    }

    /**
     * Returns the service of a request.
     *
     * @param serviceName the name as sent and trimmed, grouped or not
     * @throws RegistryException if a grouped name lacks one of its halves
     */
    public static ServiceKey key(Params params, String serviceName) {
        String namespace = params.text(NAMESPACE.name(), ServiceKey.DEFAULT_NAMESPACE);
        int separator = serviceName.indexOf(ServiceKey.SEPARATOR);
        if (separator < 0) {
            return new ServiceKey(namespace, params.text(GROUP.name(), ServiceKey.DEFAULT_GROUP), serviceName);
        }
        return grouped(namespace, serviceName, separator);
    }

    /**
     * Returns the service of a name that must be grouped.
     *
     * @throws RegistryException if it is not
     */
    public static ServiceKey grouped(String namespace, String groupedName) {
        int separator = groupedName.indexOf(ServiceKey.SEPARATOR);
        if (separator < 0) {
            throw Fault.SERVICE_NAME.error(FORM);
        }
        return grouped(namespace, groupedName, separator);
    }

    private static ServiceKey grouped(String namespace, String groupedName, int separator) {
        String refusal = refusal(groupedName, separator);
        if (refusal != null) {
            throw Fault.SERVICE_NAME.error(refusal);
        }
        return new ServiceKey(
                namespace,
                groupedName.substring(0, separator),
                groupedName.substring(separator + ServiceKey.SEPARATOR.length()));
    }

    /** Rejects a grouped name with an empty half, with the response of Nacos's service name filter. */
    static void checkGrouped(Params params, String uri) {
        String name = params.text(NAME.name());
        int separator = name == null ? -1 : name.indexOf(ServiceKey.SEPARATOR);
        String refusal = name == null || separator < 0 ? null : refusal(name, separator);
        if (refusal != null) {
            throw new RejectedRequest(ErrorPage.of(400, "Service name filter error,caused: " + refusal + ";", uri));
        }
    }

    private static @Nullable String refusal(String groupedName, int separator) {
        if (groupedName.substring(separator + ServiceKey.SEPARATOR.length()).isBlank()) {
            return FORM;
        }
        return groupedName.substring(0, separator).isBlank() ? NO_GROUP : null;
    }

    private static ServiceKey scope(Params params) {
        String name = params.get(NAME);
        if (name != null) {
            return key(params, name);
        }
        if (params.has(NAME)) {
            // A script whose variable is empty must not change the whole namespace.
            throw NAME.refusal("", "a name, or no such parameter for the default of the namespace");
        }
        params.refuse("none without serviceName, because a default covers the namespace", GROUP);
        return Traffic.defaultOf(params.get(NAMESPACE));
    }
}
