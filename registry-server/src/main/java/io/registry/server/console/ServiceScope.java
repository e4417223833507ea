package io.registry.server.console;

import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.ServiceNames;
import org.jspecify.annotations.Nullable;

/** What a list is narrowed to: one service, one namespace, the services of one name, or nothing if all are null. */
record ServiceScope(
        @Nullable String namespace,
        @Nullable ServiceName service,
        @Nullable String name) {
    private static final Param<String> NAMESPACE =
            Param.text("namespaceId", "Only this namespace. By default all, or public with a serviceName.");
    private static final Param<String> NAME = Param.text("name", "Only services of this name, in any group.");

    static final ParamGroup<ServiceScope> PARAMS = ParamGroup.of(
            params -> new ServiceScope(
                    params.get(NAMESPACE),
                    params.get(ServiceNames.NAME) == null ? null : ServiceName.of(params.get(ServiceNames.SERVICE)),
                    params.get(NAME)),
            NAMESPACE,
            ServiceNames.NAME,
            ServiceNames.GROUP,
            NAME);
}
