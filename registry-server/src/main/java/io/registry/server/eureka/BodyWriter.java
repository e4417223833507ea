package io.registry.server.eureka;

import java.util.List;

/** Writes one of the protocol's three documents into a {@link Body}. */
interface BodyWriter {

    /** {@code version} is the {@code versions__delta}. */
    void applications(String version, String hash, ApplicationList listing);

    void application(String name, List<ListedInstance> instances);

    void instance(ListedInstance instance);
}
