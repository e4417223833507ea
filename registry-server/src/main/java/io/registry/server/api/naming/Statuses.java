package io.registry.server.api.naming;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.ServiceView;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.RouteGroup;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Subject;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a service with their health.
 *
 * @param ips each as {@code ip:port_true} or {@code ip:port_false}
 */
record Statuses(List<String> ips) {

    static final Param.Given<String> KEY = Param.text("key", "The service, as group@@name or namespace##group@@name.")
            .orBlank()
            .argument();

    private static final String NAMESPACE_SEPARATOR = "##";

    /** Adds the route; {@code key} reads {@link #KEY} from the parameters or the path. */
    static void addTo(RouteGroup group, String path, Function<HttpCall, String> key, Discovery discovery) {
        Function<HttpCall, ServiceKey> service = call -> service(call.params(), key.apply(call));
        group.with(Access.inspect(Subject.service(service))).get(path, operation(service, discovery));
    }

    private static Operation operation(Function<HttpCall, ServiceKey> service, Discovery discovery) {
        return Operation.of(
                        "Lists the addresses of a service with their health.",
                        call -> RecordJson.bare(of(discovery.service(service.apply(call)))))
                .params(KEY, ServiceNames.NAMESPACE)
                .returnsBare(Statuses.class);
    }

    private static Statuses of(@Nullable ServiceView view) {
        List<Instance> instances = view == null ? List.of() : view.instances();
        return new Statuses(instances.stream()
                .map(instance -> instance.address() + "_" + instance.healthy())
                .toList());
    }

    private static ServiceKey service(Params params, String key) {
        int separator = key.indexOf(NAMESPACE_SEPARATOR);
        // A ## after the group is part of the service name.
        int group = key.indexOf(ServiceKey.SEPARATOR);
        return separator < 0 || group >= 0 && group < separator
                ? ServiceNames.grouped(params.get(ServiceNames.NAMESPACE), key)
                : ServiceNames.grouped(
                        key.substring(0, separator), key.substring(separator + NAMESPACE_SEPARATOR.length()));
    }
}
