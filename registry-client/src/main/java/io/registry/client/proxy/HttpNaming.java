package io.registry.client.proxy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.api.model.ServicePage;
import io.registry.client.access.TokenSource;
import io.registry.client.http.HttpCaller;
import io.registry.client.http.HttpCaller.Turn;
import io.registry.client.redo.Failures;
import io.registry.client.runtime.Network.HttpAnswer;
import io.registry.client.runtime.Outcome;
import io.registry.proto.codec.KnownHosts;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.codec.ServerDecoder;
import io.registry.proto.json.Utf8Json;
import io.registry.proto.payload.ServerAnswer;
import io.registry.proto.payload.WireService;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes requests and decodes responses of the v1 HTTP API.
 *
 * <p><b>Threading</b>: for the client loop.
 */
final class HttpNaming {

    /** The response code for a heartbeat of an unknown instance. */
    static final int NOT_REGISTERED = 20_404;

    private static final String INSTANCE = "/v1/ns/instance";

    /**
     * A heartbeat response.
     *
     * @param intervalMillis the time until the next heartbeat; 0 if unspecified
     * @param light whether heartbeats may omit the instance's details
     */
    record Beat(int code, long intervalMillis, boolean light) {}

    private final HttpCaller http;
    private final TokenSource tokens;
    private final String contextPath;
    private final String namespace;
    /** Empty if the client has none. */
    private final String zone;

    HttpNaming(HttpCaller http, TokenSource tokens, String contextPath, String namespace, String zone) {
        this.http = http;
        this.tokens = tokens;
        this.contextPath = contextPath;
        this.namespace = namespace;
        this.zone = zone;
    }

    HttpCaller http() {
        return http;
    }

    CompletableFuture<Void> register(ServiceKey service, Instance instance) {
        return call(Turn.FIRST, "POST", INSTANCE, described(service, instance), null, answer -> null);
    }

    CompletableFuture<Void> deregister(ServiceKey service, Instance instance) {
        Map<String, String> query = addressed(service, instance);
        query.put("ephemeral", Boolean.toString(instance.ephemeral()));
        return call(Turn.FIRST, "DELETE", INSTANCE, query, null, answer -> null);
    }

    CompletableFuture<Beat> beat(ServiceKey service, Instance instance, boolean light) {
        Map<String, String> form = light ? Map.of() : Map.of("beat", beatText(service, instance));
        return call(Turn.FIRST, "PUT", INSTANCE + "/beat", addressed(service, instance), form, answer -> {
            try {
                Map<String, String> read = ServerDecoder.texts(answer.body());
                return new Beat(
                        number(read, "code"),
                        number(read, "clientBeatInterval"),
                        Boolean.parseBoolean(read.getOrDefault("lightBeatEnabled", "false")));
            } catch (MalformedBodyException e) {
                throw Failures.malformed(e);
            }
        });
    }

    CompletableFuture<WireService> list(Turn turn, ServiceKey service, KnownHosts known) {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("namespaceId", namespace);
        query.put("serviceName", service.groupedName());
        query.put("groupName", service.group());
        query.put("clusters", "");
        query.put("healthyOnly", "false");
        if (!zone.isEmpty()) {
            query.put("zone", zone);
        }
        return call(turn, "GET", INSTANCE + "/list", query, null, answer -> {
            try {
                return ServerDecoder.httpService(answer.body(), known);
            } catch (MalformedBodyException e) {
                throw Failures.malformed(e);
            }
        });
    }

    CompletableFuture<ServicePage> services(int pageNo, int pageSize, String group) {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("namespaceId", namespace);
        query.put("groupName", group);
        query.put("pageNo", Integer.toString(pageNo));
        query.put("pageSize", Integer.toString(pageSize));
        return call(Turn.FIRST, "GET", "/v1/ns/service/list", query, null, answer -> {
            try {
                ServerAnswer.Services read = ServerDecoder.httpServices(answer.body());
                return new ServicePage(read.count(), read.names());
            } catch (MalformedBodyException e) {
                throw Failures.malformed(e);
            }
        });
    }

    CompletableFuture<Boolean> up() {
        return call(Turn.FIRST, "GET", "/v1/ns/operator/metrics", Map.of(), null, HttpAnswer::text)
                .handle((text, failure) -> failure == null && text.contains("UP"));
    }

    private Map<String, String> addressed(ServiceKey service, Instance instance) {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("namespaceId", namespace);
        query.put("serviceName", service.groupedName());
        query.put("groupName", service.group());
        query.put("clusterName", instance.cluster());
        query.put("ip", instance.ip());
        query.put("port", Integer.toString(instance.port()));
        return query;
    }

    private Map<String, String> described(ServiceKey service, Instance instance) {
        Map<String, String> query = addressed(service, instance);
        query.put("weight", Double.toString(instance.weight()));
        query.put("enable", Boolean.toString(instance.enabled()));
        query.put("healthy", Boolean.toString(instance.healthy()));
        query.put("ephemeral", Boolean.toString(instance.ephemeral()));
        query.put("metadata", new Utf8Json().value(instance.metadata()).toString());
        return query;
    }

    private static String beatText(ServiceKey service, Instance instance) {
        return new Utf8Json()
                .beginObject()
                .field("ip", instance.ip())
                .field("port", instance.port())
                .field("weight", instance.weight())
                .field("serviceName", service.groupedName())
                .field("cluster", instance.cluster())
                .field("metadata", instance.metadata())
                .field("ephemeral", true)
                .field("scheduled", false)
                .field("period", instance.heartBeatIntervalMillis())
                .field("stopped", false)
                .endObject()
                .toString();
    }

    /** Sends a request after any pending login. Cancelling the result abandons the request. */
    private <T> CompletableFuture<T> call(
            Turn turn,
            String method,
            String path,
            Map<String, String> query,
            @Nullable Map<String, String> form,
            Function<HttpAnswer, T> reader) {
        CompletableFuture<HttpAnswer> answered = new CompletableFuture<>();
        Outcome.of(tokens.settled(), (settled, none) -> send(answered, turn, method, path, query, form));
        CompletableFuture<T> result = answered.handle((answer, failure) -> {
            if (failure != null) {
                throw new CompletionException(Failures.unreachable("no server answered: " + failure.getMessage()));
            }
            if (!answer.succeeded()) {
                throw new CompletionException(refused(answer));
            }
            return reader.apply(answer);
        });
        Outcome.givesUp(result, answered);
        return result;
    }

    /** Sends a request, and retries if a new token may help. */
    private void send(
            CompletableFuture<HttpAnswer> answered,
            Turn turn,
            String method,
            String path,
            Map<String, String> query,
            @Nullable Map<String, String> form) {
        if (answered.isDone()) {
            return;
        }
        Map<String, String> token = tokens.parameters();
        String subject = method + " " + path + " " + query.get("serviceName");
        CompletableFuture<HttpAnswer> sent = http.call(turn, method, contextPath + path, query, form, tokens.bearer());
        Outcome.givesUp(answered, sent);
        Outcome.of(sent, (answer, failure) -> {
            if (failure != null) {
                answered.completeExceptionally(failure);
                return;
            }
            if (answer.status() == 403) {
                http.source().denied();
            } else if (answer.succeeded() && path.startsWith(INSTANCE)) {
                http.source().accepted();
            }
            if (answer.status() != 403) {
                tokens.granted(subject);
            } else if (tokens.denied(subject, token, answer.text())) {
                Outcome.of(tokens.settled(), (settled, none) -> send(answered, turn, method, path, query, form));
                return;
            }
            answered.complete(answer);
        });
    }

    private static RegistryException refused(HttpAnswer answer) {
        ErrorCode code = switch (answer.status()) {
            case 400 -> ErrorCode.INVALID_PARAMETER;
            case 403 -> ErrorCode.FORBIDDEN;
            case 404 -> ErrorCode.NOT_FOUND;
            case 429 -> ErrorCode.OVER_LIMIT;
            case 501 -> ErrorCode.UNSUPPORTED;
            case 503 -> ErrorCode.NOT_READY;
            default -> ErrorCode.INTERNAL;
        };
        return new RegistryException(code, answer.describe());
    }

    private static int number(Map<String, String> read, String name) {
        try {
            return Integer.parseInt(read.getOrDefault(name, "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
