package io.registry.server.eureka;

import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;
import java.util.function.DoubleSupplier;

/** Serves Eureka's clients from the same services as all others. */
public final class EurekaFeature implements Feature {

    /** The start of every path, with or without the context path. */
    public static final String PREFIX = "/eureka";

    private final EurekaApi api;

    /** {@code random} gives numbers from 0 to 1, on any thread. */
    public EurekaFeature(NodeContext node, DoubleSupplier random, long listBytesMax) {
        api = new EurekaApi(
                node.discovery(),
                node.operators().instances(),
                node.loop(),
                node.policy(),
                node.nanos(),
                random,
                listBytesMax);
    }

    @Override
    public void routes(Routes routes) {
        api.addTo(routes);
    }

    @Override
    public void meters(Meters meters) {
        api.bind(meters);
    }
}
