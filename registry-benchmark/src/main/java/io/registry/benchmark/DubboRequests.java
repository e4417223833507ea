package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.proto.envelope.OutboundEnvelope;
import java.util.Map;

/** The gRPC messages that Dubbo 3.3 sends through the Nacos SDK 2.5.1, as far as {@link Requests} lacks them. */
final class DubboRequests {

    static final OutboundEnvelope LIST_SERVICES =
            Requests.naming("ServiceListRequest", "", "\"pageNo\":0,\"pageSize\":" + Integer.MAX_VALUE);

    private static final Map<String, String> CONFIG_HEADERS = Map.of(
            "charset", "UTF-8",
            "Client-AppName", "unknown",
            "Client-RequestToken", "0123456789abcdef0123456789abcdef",
            "Client-RequestTS", "1700000000000",
            "exConfigInfo", "true");

    private DubboRequests() {}

    /** The name of a configuration entry. */
    record Entry(String dataId, String group) {

        /** Names a rule, a property or a definition. */
        static Entry of(String dataId) {
            return new Entry(dataId, "dubbo");
        }

        static Entry definition(String name, String application) {
            return of(name + ":::provider:" + application);
        }

        /** Names the list of the applications that export an interface. */
        static Entry mapping(String name) {
            return new Entry(name, "mapping");
        }

        private String json() {
            return "\"dataId\":\"" + dataId + "\",\"group\":\"" + group + "\",\"tenant\":\"\"";
        }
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

    static OutboundEnvelope query(Entry entry) {
        return config("ConfigQueryRequest", entry.json() + ",\"notify\":false");
    }

    /** @param casMd5 that of the text to replace; empty for an unconditional write */
    static OutboundEnvelope publish(Entry entry, String content, String casMd5) {
        return config(
                "ConfigPublishRequest",
                entry.json() + ",\"content\":\"" + content + (casMd5.isEmpty() ? "" : "\",\"casMd5\":\"" + casMd5)
                        + "\",\"additionMap\":{\"encryptedDataKey\":\"\",\"type\":\"text\"}");
    }

    static OutboundEnvelope remove(Entry entry) {
        return config("ConfigRemoveRequest", entry.json());
    }

    /** @param listen false to stop listening */
    static OutboundEnvelope listen(Entry entry, String md5, boolean listen) {
        return config(
                "ConfigBatchListenRequest",
                "\"listen\":" + listen + ",\"configListenContexts\":[{" + entry.json() + ",\"md5\":\"" + md5 + "\"}]");
    }

    private static OutboundEnvelope config(String type, String properties) {
        String json = "{\"headers\":{}," + properties + ",\"module\":\"config\"}";
        return OutboundEnvelope.request(type, CONFIG_HEADERS, "127.0.0.1", json.getBytes(UTF_8));
    }
}
