package io.registry.server.api.naming;

import io.registry.server.concurrent.SharedWork;
import io.registry.server.http.Response;
import java.util.function.Supplier;

/**
 * Shares the long responses of one call for a service's settings. Each configured cluster may have as much metadata as its
 * service, and applications make these calls too.
 *
 * <p><b>Threading</b>: any thread; blocks.
 */
final class ServiceDetails {

    private static final int FEW_CLUSTERS = 16;

    private record Question(CheckSecrets.Shown shown, boolean withEmptyClusters) {}

    private final SharedWork<Question, Response> longOnes = new SharedWork<>();

    Response of(CheckSecrets.Shown shown, boolean withEmptyClusters, Supplier<Response> encoding) {
        return shown.service().configuredClusters().size() > FEW_CLUSTERS
                ? longOnes.get(
                        new Question(shown, withEmptyClusters),
                        () -> encoding.get().asShared())
                : encoding.get();
    }
}
