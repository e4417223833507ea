package io.registry.server.http.naming;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.InstanceRef;
import io.registry.server.http.HttpCall;
import io.registry.server.http.HttpParams;
import io.registry.server.http.ServiceNames;
import io.registry.server.http.Values;
import org.jspecify.annotations.Nullable;

/** The parameters of a v1 call: trimmed, with the words that v1 has for what is missing or malformed. */
final class V1Params {

    /** The largest page of a list, whatever is asked for. */
    private static final int PAGE_SIZE_MAX = 500;

    private final HttpParams params;

    V1Params(HttpCall call) {
        this.params = call.params();
    }

    @Nullable
    String text(String name) {
        return params.text(name);
    }

    String text(String name, String otherwise) {
        return params.text(name, otherwise);
    }

    /** Returns a text that its handler requires. */
    String required(String name) {
        String value = params.text(name);
        if (value == null) {
            throw new RegistryException(ErrorCode.MISSING_PARAMETER, "Param '" + name + "' is required.");
        }
        return value;
    }

    /** Returns a text that is required before the handler is asked, which has words of its own; blank is a value. */
    String bound(String name) {
        String value = params.raw(name);
        if (value == null) {
            throw new RegistryException(ErrorCode.MISSING_PARAMETER, "Parameter '" + name + "' is missing");
        }
        return value.trim();
    }

    int integer(String name, int otherwise) {
        String value = params.text(name);
        return value == null ? otherwise : Values.integer(name, value);
    }

    int requiredInteger(String name) {
        return Values.integer(name, required(name));
    }

    /** Returns an integer that is required before the handler is asked. */
    int boundInteger(String name) {
        return Values.integer(name, bound(name));
    }

    /** Returns how many a page may hold of those asked for. */
    static int pageSize(int wanted) {
        return Math.min(wanted, PAGE_SIZE_MAX);
    }

    double real(String name, double otherwise) {
        String value = params.text(name);
        return value == null ? otherwise : Values.real(name, value);
    }

    boolean bool(String name, boolean otherwise) {
        String value = params.text(name);
        return value == null ? otherwise : Values.bool(name, value);
    }

    /** Returns a yes or no; null where it is absent or blank. */
    @Nullable
    Boolean bool(String name) {
        String value = params.text(name);
        return value == null ? null : Values.bool(name, value);
    }

    boolean requiredBool(String name) {
        return Values.bool(name, required(name));
    }

    /** Returns the service that the call names. */
    ServiceKey service() {
        return ServiceNames.key(params, required("serviceName"));
    }

    /** Returns the service that the call names, where it is required before the handler is asked. */
    ServiceKey boundService() {
        return ServiceNames.key(params, bound("serviceName"));
    }

    String namespace() {
        return params.text("namespaceId", ServiceKey.DEFAULT_NAMESPACE);
    }

    /** Returns the instance that the call names. */
    InstanceRef instance() {
        return new InstanceRef(required("ip"), requiredInteger("port"), namedCluster(), bool("ephemeral"));
    }

    String cluster() {
        String cluster = namedCluster();
        return cluster == null ? Instance.DEFAULT_CLUSTER : cluster;
    }

    /** Returns the cluster under either of its names. */
    private @Nullable String namedCluster() {
        String cluster = params.text("clusterName");
        return cluster == null ? params.text("cluster") : cluster;
    }
}
