package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.codec.Answers;
import io.registry.proto.codec.ConfigAnswers;
import io.registry.proto.codec.ConfigBodies;
import io.registry.proto.codec.MalformedBodyException;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.ConfigRequest.Entry;
import io.registry.proto.payload.ConfigRequest.Known;
import io.registry.proto.payload.PayloadError;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Credentials;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.event.Failures;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.persistent.ConfigEntry;
import io.registry.server.core.persistent.ConfigKey;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.ConfigListeners.Named;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves requests about configuration. Every refusal has the answer's own type: after an error of the protocol, clients take the
 * whole connection for ill.
 *
 * <p><b>Threading</b>: from any thread; nothing blocks.
 */
public final class ConfigAcceptor {

    /** As many as clients send in one request. */
    private static final int ENTRIES_MAX = 10_000;

    private final ConfigOperator configuration;
    private final ConfigListeners listeners;
    private final Authorizer authorizer;

    /** Makes it. */
    public ConfigAcceptor(ConfigOperator configuration, ConfigListeners listeners, Authorizer authorizer) {
        this.configuration = configuration;
        this.listeners = listeners;
        this.authorizer = authorizer;
    }

    /** Who asks, and where. */
    private record Asking(Connection connection, Credentials credentials, Envelope message) {}

    /** Not an error of the caller's. */
    private static final class Forbidden extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Forbidden(String why) {
            super(why, null, false, false);
        }
    }

    /**
     * Answers a request.
     *
     * @param answerType the type of the answer to it
     */
    CompletionStage<OutboundEnvelope> serve(Connection connection, Envelope message, String answerType) {
        try {
            Asking asking = new Asking(connection, PayloadAccess.credentials(message, connection.remoteIp()), message);
            return serve(asking, ConfigBodies.decode(message))
                    .exceptionally(failure -> refusal(answerType, Failures.cause(failure)));
        } catch (MalformedBodyException e) {
            String text = "body of " + message.type() + ": " + e.getMessage();
            return now(Answers.refusal(answerType, PayloadError.INVALID_PARAMETER, text));
        } catch (RegistryException | Forbidden e) {
            return now(refusal(answerType, e));
        }
    }

    private static OutboundEnvelope refusal(String answerType, Throwable cause) {
        String text = String.valueOf(cause.getMessage());
        if (cause instanceof Forbidden) {
            return Answers.refusal(answerType, PayloadError.NO_RIGHT, text);
        }
        if (!(cause instanceof RegistryException refusal)) {
            throw new IllegalStateException("request for configuration failed", cause);
        }
        boolean ofNames = text.startsWith("Param '");
        return switch (refusal.code()) {
            case INVALID_PARAMETER, MISSING_PARAMETER, OVER_LIMIT ->
                Answers.refusal(
                        answerType, PayloadError.INVALID_PARAMETER, ofNames ? "Param check invalid:" + text : text);
            default -> Answers.refusal(answerType, PayloadError.SERVER_ERROR, text);
        };
    }

    private CompletionStage<OutboundEnvelope> serve(Asking asking, ConfigRequest request) {
        if (request instanceof ConfigRequest.Query query) {
            return now(query(asking, query));
        }
        if (request instanceof ConfigRequest.Listen listen) {
            return listen(asking, listen);
        }
        if (request instanceof ConfigRequest.Publish publish) {
            return publish(asking, publish);
        }
        if (request instanceof ConfigRequest.Remove remove) {
            ConfigKey key = key(remove.entry());
            Origin origin = admit(asking, Rule.CONFIGURE, key);
            checkPlain("tag", remove.tag());
            return configuration.remove(key).thenApply(done -> changed(request, asking, origin, key));
        }
        throw new RegistryException(
                ErrorCode.UNSUPPORTED,
                "fuzzy watches of the configuration are not offered (expected: a listener for each entry)");
    }

    private OutboundEnvelope query(Asking asking, ConfigRequest.Query query) {
        ConfigKey key = key(query.entry());
        admit(asking, Rule.DISCOVER, key);
        ConfigEntry entry = query.tag().isBlank() ? configuration.get(key) : null;
        return entry == null
                ? ConfigAnswers.absent()
                : ConfigAnswers.query(
                        entry.text(), entry.md5(), entry.type(), entry.encryptedDataKey(), entry.changedMillis());
    }

    private CompletionStage<OutboundEnvelope> publish(Asking asking, ConfigRequest.Publish publish) {
        ConfigKey key = key(publish.entry());
        Origin origin = admit(asking, Rule.CONFIGURE, key);
        checkPlain("tag", publish.additions().getOrDefault("tag", ""));
        checkPlain("betaIps", publish.additions().getOrDefault("betaIps", ""));
        ConfigOperator.Draft draft = new ConfigOperator.Draft(
                publish.text(),
                publish.additions().getOrDefault("type", ""),
                publish.additions().getOrDefault("encryptedDataKey", ""),
                asking.connection().application());
        return configuration
                .publish(key, draft, publish.casMd5())
                .thenApply(done -> changed(publish, asking, origin, key));
    }

    /** Whoever sends a variant must not replace what everybody has. */
    private static void checkPlain(String name, String value) {
        if (!value.isBlank()) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    name + ": given (expected: none, since an entry has one text for all here)");
        }
    }

    private OutboundEnvelope changed(ConfigRequest request, Asking asking, Origin origin, ConfigKey key) {
        authorizer
                .audit()
                .accept(new RegistryEvent.Operated(origin, asking.message().type(), null, "", 0, key.toString()));
        return ConfigAnswers.done(request.answerType());
    }

    private CompletionStage<OutboundEnvelope> listen(Asking asking, ConfigRequest.Listen listen) {
        if (listen.entries().size() > ENTRIES_MAX) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "configListenContexts: " + listen.entries().size() + " (expected: at most " + ENTRIES_MAX + ")");
        }
        List<Map.Entry<Named, Known>> admitted = new ArrayList<>();
        List<Named> refused = new ArrayList<>();
        RuntimeException refusal = null;
        for (Known each : listen.entries()) {
            // One that is refused makes the others no worse.
            try {
                Named named = new Named(key(each.entry()), each.entry().tenant());
                if (listen.listen() && !mayRead(asking, named.key())) {
                    refused.add(named);
                    refusal = new Forbidden(AccessPolicy.NOT_ALLOWED);
                } else {
                    admitted.add(Map.entry(named, each));
                }
            } catch (RegistryException e) {
                refusal = e;
            }
        }
        if (!refused.isEmpty()) {
            var unused = listeners.cancel(asking.connection().client(), refused);
        }
        if (refusal != null && admitted.isEmpty()) {
            throw refusal;
        }
        List<Named> all = admitted.stream().map(Map.Entry::getKey).toList();
        if (!listen.listen()) {
            return listeners
                    .cancel(asking.connection().client(), all)
                    .thenApply(done -> ConfigAnswers.changed(List.of()));
        }
        // First it is told of changes, then what it has is compared: so no change falls in between.
        return listeners
                .listen(asking.connection().client(), all)
                .thenApply(begun -> ConfigAnswers.changed(admitted.stream()
                        .filter(each -> configuration.differs(
                                each.getKey().key(), each.getValue().md5()))
                        .map(each -> each.getValue().entry())
                        .toList()));
    }

    private boolean mayRead(Asking asking, ConfigKey key) {
        try {
            admit(asking, Rule.DISCOVER, key);
            return true;
        } catch (Forbidden e) {
            return false;
        }
    }

    private static ConfigKey key(Entry entry) {
        return ConfigNames.key(entry.tenant(), entry.group(), entry.dataId());
    }

    private Origin admit(Asking asking, Rule rule, ConfigKey key) {
        AccessPolicy.Decision decision = authorizer.policy().decide(rule, asking.credentials(), Resource.of(key));
        Origin origin = asking.connection().origin();
        Origin known =
                decision.principal().isKnown() ? origin.as(decision.principal().name()) : origin;
        String why = decision.refusal();
        if (why != null) {
            authorizer
                    .audit()
                    .accept(new RegistryEvent.Refused(known, asking.message().type(), null, why));
            throw new Forbidden(why);
        }
        return known;
    }

    private static CompletionStage<OutboundEnvelope> now(OutboundEnvelope answer) {
        return CompletableFuture.completedFuture(answer);
    }
}
