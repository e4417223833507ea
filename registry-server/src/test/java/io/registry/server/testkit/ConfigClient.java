package io.registry.server.testkit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Configuration requests for one group on a plain connection. Trailing arguments are further fields, as names and values
 * in turn.
 *
 * @param token empty for none
 */
public record ConfigClient(SdkConnection connection, String group, String token) implements AutoCloseable {
    public static final String CHANGE = "ConfigChangeNotifyRequest";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    public static ConfigClient on(TestServer server, String group) {
        SdkConnection connection = SdkConnection.openAt(server.host(), server.port() + 1000);
        connection.setup(SdkConnection.SETUP.replace("\"naming\"", "\"config\""));
        connection.awaitPush("SetupAckRequest");
        return new ConfigClient(connection, group, "");
    }

    public String body(String dataId, Object... fields) {
        Map<Object, Object> body = new LinkedHashMap<>(Map.of("dataId", dataId, "group", group, "module", "config"));
        for (int i = 0; i < fields.length; i += 2) {
            body.put(fields[i], fields[i + 1]);
        }
        return JSON.writeValueAsString(body);
    }

    public Message ask(String type, String dataId, Object... fields) {
        return connection.request(type, body(dataId, fields), Map.of("accessToken", token));
    }

    public Message publish(String dataId, String text, Object... fields) {
        return ask(
                "ConfigPublishRequest",
                dataId,
                Stream.concat(Stream.of("content", text), Stream.of(fields)).toArray());
    }

    public Message query(String dataId, Object... fields) {
        return ask("ConfigQueryRequest", dataId, fields);
    }

    public Message listen(String md5, String... dataIds) {
        return ask(
                "ConfigBatchListenRequest",
                "",
                "configListenContexts",
                Stream.of(dataIds)
                        .map(id -> Map.of("dataId", id, "group", group, "tenant", "", "md5", md5))
                        .toList());
    }

    public Message watch(String pattern) {
        return ask(
                "ConfigFuzzyWatchRequest", "", "groupKeyPattern", pattern, "watchType", "WATCH", "initializing", true);
    }

    public Message awaitChange() {
        return connection.awaitPush(CHANGE);
    }

    @Override
    public void close() {
        connection.close();
    }
}
