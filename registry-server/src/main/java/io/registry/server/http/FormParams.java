package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.InstanceRef;
import org.jspecify.annotations.Nullable;

/** The parameters of a v2 or v3 call: typed, with the words that those versions have for what is missing or malformed. */
public final class FormParams {

    private final HttpParams params;

    /** Reads from the parameters of a call. */
    public FormParams(HttpCall call) {
        this.params = call.params();
    }

    /** Returns a text, or null where it is absent or blank. */
    public @Nullable String text(String name) {
        return params.text(name);
    }

    /** Returns a text, or the given one where it is absent or blank. */
    public String text(String name, String otherwise) {
        return params.text(name, otherwise);
    }

    /** Returns a text that must be there. */
    public String required(String name) {
        return required(name, "String");
    }

    /** Returns a text that must be there, and which a refusal calls by the given type. */
    public String required(String name, String type) {
        String value = params.text(name);
        if (value == null) {
            throw missing("Required parameter '" + name + "' type " + type + " is not present");
        }
        return value;
    }

    /** Returns a text that must be there, in the words of calls that have no form. */
    public String argument(String name) {
        return argument(name, "String");
    }

    /** Returns a text that must be there, in the words of calls that have no form, by the given type. */
    public String argument(String name, String type) {
        String value = params.text(name);
        if (value == null) {
            throw missing(
                    "Required request parameter '" + name + "' for method parameter type " + type + " is not present");
        }
        return value;
    }

    /** Returns a yes or no, or the given one where it is absent or blank. */
    public boolean bool(String name, boolean otherwise) {
        String value = params.text(name);
        return value == null ? otherwise : Values.bool(name, value);
    }

    /** Returns a yes or no that must be there. */
    public boolean requiredBool(String name) {
        return Values.bool(name, required(name, "Boolean"));
    }

    /** Returns an integer, or the given one where it is absent or blank. */
    public int integer(String name, int otherwise) {
        String value = params.text(name);
        return value == null ? otherwise : Values.integer(name, value);
    }

    /** Returns an integer that must be there. */
    public int requiredInteger(String name) {
        return Values.integer(name, required(name, "Integer"));
    }

    /** Returns a decimal number, or the given one where it is absent or blank. */
    public double decimal(String name, double otherwise) {
        String value = params.text(name);
        return value == null ? otherwise : Values.real(name, value);
    }

    /** Returns a yes or no; null where it is absent or blank. */
    public @Nullable Boolean bool(String name) {
        String value = params.text(name);
        return value == null ? null : Values.bool(name, value);
    }

    /** Returns an integer that must be there, in the words of calls that have no form. */
    public int integerArgument(String name) {
        return Values.integer(name, argument(name, "Integer"));
    }

    /** Returns the instance that the form names. */
    public InstanceRef instance() {
        return new InstanceRef(required("ip"), requiredInteger("port"), text("clusterName"), bool("ephemeral"));
    }

    /** Returns the instance that a call without a form names. */
    public InstanceRef argumentInstance() {
        return new InstanceRef(argument("ip"), integerArgument("port"), text("clusterName"), bool("ephemeral"));
    }

    /** Returns the service that the form names. */
    public ServiceKey service() {
        return ServiceNames.key(params, required("serviceName"));
    }

    /** Returns the service that a call without a form names. */
    public ServiceKey argumentService() {
        return ServiceNames.key(params, argument("serviceName"));
    }

    /** Returns the namespace that the call names. */
    public String namespace() {
        return params.text("namespaceId", ServiceKey.DEFAULT_NAMESPACE);
    }

    private static RegistryException missing(String text) {
        return new RegistryException(ErrorCode.MISSING_PARAMETER, text);
    }
}
