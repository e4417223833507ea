package io.registry.server.eureka;

import io.registry.api.check.Names;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Param;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.Routes;
import java.util.List;
import java.util.function.BiConsumer;

/** The three prefixes under which every call exists, and what a path names. */
final class EurekaPaths {

    private static final String PREFIX = EurekaFeature.PREFIX;

    static final Param<String> APP = Param.text("app", "The application: the name of a service, in any case.")
            .required();
    static final Param<String> ID = Param.text("id", "The `instanceId`.").required();

    private static final String SCOPED = PREFIX + "/ns/";
    private static final Param<String> NAMESPACE =
            Param.text("namespaceId", "The namespace.").required();
    private static final Param<String> GROUP =
            Param.text("groupName", "The group.").required();

    private final Routes routes;

    EurekaPaths(Routes routes) {
        this.routes = routes;
    }

    /** Adds a group of routes under each prefix. Its operations must also declare the parameters that it is given. */
    void add(BiConsumer<RouteGroup, Input[]> group) {
        group.accept(routes.under(List.of(PREFIX, PREFIX + "/v2"), Access.PER_ITEM), new Input[0]);
        group.accept(
                routes.under(SCOPED + "{namespaceId}/{groupName}", Access.PER_ITEM), new Input[] {NAMESPACE, GROUP});
    }

    static Scope scope(HttpCall call) {
        if (!call.path().startsWith(SCOPED)) {
            return Scope.DEFAULT;
        }
        Scope scope = new Scope(call.variable(NAMESPACE), call.variable(GROUP));
        Names.checkService(scope.service("any"));
        return scope;
    }

    static String application(HttpCall call) {
        return Scope.application(call.variable(APP));
    }

    static RegistryException unknownInstance(HttpCall call) {
        return new RegistryException(
                ErrorCode.INSTANCE_NOT_FOUND, "no such instance: " + UntrustedText.truncate(call.variable(ID)));
    }
}
