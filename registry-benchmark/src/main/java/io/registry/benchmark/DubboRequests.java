package io.registry.benchmark;

import io.registry.benchmark.ConfigRequests.Entry;
import io.registry.proto.envelope.OutboundEnvelope;

/** The messages about naming that only Dubbo 3.3 sends, and the names of its configuration entries. */
final class DubboRequests {

    static final OutboundEnvelope LIST_SERVICES =
            Requests.naming("ServiceListRequest", "", "\"pageNo\":0,\"pageSize\":" + Integer.MAX_VALUE);

    private DubboRequests() {}

    /** Names a rule, a property or a definition. */
    static Entry entry(String dataId) {
        return new Entry(dataId, "dubbo");
    }

    static Entry definition(String name, String application) {
        return entry(name + ":::provider:" + application);
    }

    /** Names the list of the applications that export an interface. */
    static Entry mapping(String name) {
        return new Entry(name, "mapping");
    }

    /** @param type {@code registerInstance} or {@code deregisterInstance} */
    static OutboundEnvelope instance(String type, String service, int instance, String metadata) {
        return Requests.naming(
                "InstanceRequest",
                service,
                "\"type\":\"" + type + "\",\"instance\":" + Requests.instanceWith(instance, metadata));
    }

    static OutboundEnvelope unsubscribe(String service) {
        return Requests.naming("SubscribeServiceRequest", service, "\"subscribe\":false,\"clusters\":\"\"");
    }
}
