package io.registry.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.proto.envelope.OutboundEnvelope;
import java.util.Map;

/** The gRPC messages about configuration that the Nacos SDK 2.5.1 sends. No argument may need escaping in JSON. */
final class ConfigRequests {

    private static final Map<String, String> HEADERS = Map.of(
            "charset", "UTF-8",
            "Client-AppName", "unknown",
            "Client-RequestToken", "0123456789abcdef0123456789abcdef",
            "Client-RequestTS", "1700000000000",
            "exConfigInfo", "true");

    private ConfigRequests() {}

    /** The name of a configuration entry. */
    record Entry(String dataId, String group) {

        private String json() {
            return "\"dataId\":\"" + dataId + "\",\"group\":\"" + group + "\",\"tenant\":\"\"";
        }
    }

    static OutboundEnvelope query(Entry entry) {
        return request("ConfigQueryRequest", entry.json() + ",\"notify\":false");
    }

    /** @param casMd5 that of the text to replace; empty for an unconditional write */
    static OutboundEnvelope publish(Entry entry, String content, String casMd5) {
        return request(
                "ConfigPublishRequest",
                entry.json() + ",\"content\":\"" + content + (casMd5.isEmpty() ? "" : "\",\"casMd5\":\"" + casMd5)
                        + "\",\"additionMap\":{\"encryptedDataKey\":\"\",\"type\":\"text\"}");
    }

    static OutboundEnvelope remove(Entry entry) {
        return request("ConfigRemoveRequest", entry.json());
    }

    /** @param listen false to stop listening */
    static OutboundEnvelope listen(Entry entry, String md5, boolean listen) {
        return request(
                "ConfigBatchListenRequest",
                "\"listen\":" + listen + ",\"configListenContexts\":[{" + entry.json() + ",\"md5\":\"" + md5 + "\"}]");
    }

    private static OutboundEnvelope request(String type, String properties) {
        String json = "{\"headers\":{}," + properties + ",\"module\":\"config\"}";
        return OutboundEnvelope.request(type, HEADERS, "127.0.0.1", json.getBytes(UTF_8));
    }
}
