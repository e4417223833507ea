package io.registry.server.api.admin;

import io.registry.api.error.RegistryException;
import io.registry.server.core.model.Fault;
import io.registry.server.http.Param;

/** Required parameters with the message that Nacos has for logins, accounts and the namespaces of v1. */
final class RequiredParams {

    private RequiredParams() {}

    static Param.Given<String> of(Param<String> param) {
        return param.required(message(param));
    }

    /** Not trimmed: a password may begin or end with a space. No error shows the value. */
    static Param.Given<String> credential(String name, String description) {
        Param<String> param = Param.text(name, description).untrimmed();
        return of(param.map(value -> {
            if (value.isEmpty()) {
                throw missing(param);
            }
            return value;
        }));
    }

    static RegistryException missing(Param<?> param) {
        return Fault.REQUIRED.error(message(param), param.name());
    }

    private static String message(Param<?> param) {
        return "Parameter '" + param.name() + "' is missing";
    }
}
