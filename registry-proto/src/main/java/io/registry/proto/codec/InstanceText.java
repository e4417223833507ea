package io.registry.proto.codec;

import io.registry.api.model.Instance;
import io.registry.proto.payload.WireInstance;

/** Decodes one instance as written by {@link io.registry.proto.json.InstanceJson}. */
public final class InstanceText {

    private static final int PORT_MAX = 65_535;

    private InstanceText() {}

    /**
     * Decodes an instance. The result has no service name, and no id if the id can be derived. Unknown properties are
     * ignored. The address is not validated: registration does that, and other servers accept more.
     *
     * @param json exactly one JSON object in UTF-8
     * @param groupedServiceName see {@link io.registry.api.model.ServiceKey#groupedName()}
     * @throws MalformedBodyException if the text is not an instance
     */
    public static Instance read(byte[] json, String groupedServiceName) throws MalformedBodyException {
        WireInstance read = BodyParser.parse(json, 0, json.length, NamingBodies::instance);
        if (read.port() < 0 || read.port() > PORT_MAX) {
            throw new MalformedBodyException("port: " + read.port() + " (expected: 0.." + PORT_MAX + ")");
        }
        Instance instance = new Instance(
                "",
                read.ip(),
                read.port(),
                read.weight(),
                read.healthy(),
                read.enabled(),
                read.ephemeral(),
                read.clusterName() == null ? Instance.DEFAULT_CLUSTER : read.clusterName(),
                read.metadata());
        String id = read.instanceId();
        return id == null || id.equals(instance.shownId(groupedServiceName)) ? instance : instance.withId(id);
    }
}
