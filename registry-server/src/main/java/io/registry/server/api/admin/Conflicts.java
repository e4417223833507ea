package io.registry.server.api.admin;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.model.Fault;
import io.registry.server.http.Handler;
import io.registry.server.http.NacosDialect;

/** For changes that the state of the cluster may forbid. */
final class Conflicts {

    private Conflicts() {}

    /** Answers {@link ErrorCode#ILLEGAL_STATE} with status 409 instead of the usual 400. */
    static Handler as409(Handler handler) {
        return call -> {
            try {
                return handler.handle(call);
            } catch (RegistryException e) {
                if (e.code() == ErrorCode.ILLEGAL_STATE) {
                    return NacosDialect.V3.error(409, e.code(), e.getMessage()).because(Fault.of(e));
                }
                throw e;
            }
        };
    }
}
