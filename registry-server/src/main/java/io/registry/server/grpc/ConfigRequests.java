package io.registry.server.grpc;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.codec.ConfigAnswers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.ConfigRequest.Entry;
import io.registry.proto.payload.ConfigRequest.Known;
import io.registry.proto.payload.NamingFuzzyWatchRequest;
import io.registry.server.audit.WriteOutcomes;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.GrayClient;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.TwoWrites;
import io.registry.server.core.push.ConfigListenerView;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.core.push.ConfigListeners.Named;
import io.registry.server.core.push.FuzzyPattern;
import io.registry.server.core.push.ListenerOutcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the configuration requests of {@link RequestTable}.
 *
 * <p><b>Threading</b>: from any thread; nothing blocks.
 */
public final class ConfigRequests {

    /** The most entries that clients put in one listen request. */
    private static final int ENTRIES_MAX = 10_000;

    private final ConfigOperator configuration;
    private final ConfigListeners listeners;
    private final Authorizer authorizer;
    private final TextResponses texts;

    public ConfigRequests(
            ConfigOperator configuration, ConfigListeners listeners, Authorizer authorizer, long textCacheBytes) {
        this.configuration = configuration;
        this.listeners = listeners;
        this.authorizer = authorizer;
        this.texts = new TextResponses(textCacheBytes);
    }

    CompletionStage<OutboundEnvelope> query(Caller caller, ConfigRequest.Query query) {
        ConfigKey key = key(query.entry());
        ConfigTexts.Served served = configuration.serve(key, caller.claims(query.tag()));
        String lost = served == null ? configuration.lost().refusal(key) : null;
        if (lost != null) {
            throw new RegistryException(ErrorCode.NOT_READY, lost);
        }
        // A listener has no tag, so a read with one may get another text.
        if (query.tag().isBlank()) {
            String held = listeners.heldMd5(caller.client(), key);
            served = held == null ? served : configuration.refreshes().due(key, caller.claims(""), held, served);
            listeners.read(
                    caller.client(), key, served == null ? "" : served.entry().md5());
        }
        return CompletableFuture.completedFuture(
                served == null ? ConfigAnswers.absent() : texts.of(caller, key, served));
    }

    CompletionStage<OutboundEnvelope> publish(Caller caller, ConfigRequest.Publish publish) {
        ConfigKey key = key(publish.entry());
        GrayRule rule = GrayRules.ofNacos(
                publish.additions().getOrDefault("betaIps", ""),
                publish.additions().getOrDefault("tag", ""));
        String tags = addition(publish, "config_tags");
        Draft draft = new Draft(
                publish.text(),
                addition(publish, "type"),
                publish.additions().getOrDefault("encryptedDataKey", ""),
                addition(publish, "appName"),
                addition(publish, "desc"),
                tags == null ? null : ConfigOperator.tags(tags),
                message(publish));
        // The write may wait, and must not keep the request with all its unknown additions meanwhile.
        String answerType = publish.answerType();
        Precondition.Cas condition = Precondition.ofCasMd5(publish.casMd5());
        return configuration
                .checks()
                .offload(
                        draft,
                        condition,
                        () -> rule == null
                                ? audited(
                                        answerType,
                                        caller,
                                        key.toString(),
                                        configuration.publish(
                                                caller.origin(), key, draft, condition, caller.application()))
                                : audited(
                                        answerType,
                                        caller,
                                        key + " " + rule.brief(),
                                        configuration.gray().publish(caller.origin(), key, rule, draft, condition)));
    }

    private static String message(ConfigRequest.Publish publish) {
        String message = Objects.requireNonNullElse(addition(publish, "changeMessage"), "");
        if (TwoWrites.isMarked(message)) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "changeMessage: " + UntrustedText.truncate(message) + " (expected: " + TwoWrites.UNMARKED + ")");
        }
        return message;
    }

    /** Returns null for a blank one: some SDKs send an empty string for what their caller has not named. */
    private static @Nullable String addition(ConfigRequest.Publish publish, String name) {
        String value = publish.additions().getOrDefault(name, "");
        return value.isBlank() ? null : value;
    }

    CompletionStage<OutboundEnvelope> remove(Caller caller, ConfigRequest.Remove remove) {
        ConfigKey key = key(remove.entry());
        if (remove.tag().isBlank()) {
            return audited(remove.answerType(), caller, key.toString(), configuration.remove(caller.origin(), key));
        }
        var stop = configuration
                .gray()
                .stopIfPresent(caller.origin(), key, GrayRules.namesOfTag(remove.tag()), Precondition.ANY, "");
        return audited(remove.answerType(), caller, key + " tag=" + remove.tag().strip(), stop);
    }

    private CompletionStage<OutboundEnvelope> audited(
            String answerType, Caller caller, String subject, CompletionStage<?> write) {
        Consumer<String> record = detail -> authorizer
                .audit()
                .accept(new RegistryEvent.Operated(caller.origin(), caller.requestType(), null, "", 0, detail));
        return WriteOutcomes.audited(write, subject, record).thenApply(done -> ConfigAnswers.done(answerType));
    }

    /** Skips invalid entries, names those that the rule denies, and fails only if none remains. */
    CompletionStage<OutboundEnvelope> listen(Caller caller, ConfigRequest.Listen listen, Rule rule) {
        if (listen.entries().size() > ENTRIES_MAX) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "configListenContexts: " + listen.entries().size() + " (expected: at most " + ENTRIES_MAX + ")");
        }
        List<Map.Entry<Named, Known>> admitted = new ArrayList<>();
        List<Named> refused = new ArrayList<>();
        List<Entry> denied = new ArrayList<>();
        RegistryException refusal = null;
        Function<Resource, AccessPolicy.Decision> access = authorizer.policy().decideEach(caller.attempt(null), rule);
        for (Known each : listen.entries()) {
            try {
                Named named = new Named(key(each.entry()), each.entry().tenant());
                AccessPolicy.Decision decision = listen.listen() ? access.apply(Resource.of(named.key())) : null;
                if (decision != null && !admits(caller, decision)) {
                    refused.add(named);
                    denied.add(each.entry());
                    // One exception for many denials, because each costs a stack trace.
                    if (refusal == null || refusal.code() != ErrorCode.FORBIDDEN) {
                        String why = String.valueOf(decision.refusal());
                        refusal = new RegistryException(
                                ErrorCode.FORBIDDEN,
                                why.startsWith(AccessPolicy.NOT_ALLOWED) ? why : AccessPolicy.NOT_ALLOWED);
                    }
                } else {
                    admitted.add(Map.entry(named, each));
                }
            } catch (RegistryException e) {
                refusal = e;
            }
        }
        if (!refused.isEmpty()) {
            var unused = listeners.cancel(caller.client(), refused);
        }
        if (refusal != null && admitted.isEmpty()) {
            throw refusal;
        }
        if (!listen.listen()) {
            List<Named> all = admitted.stream().map(Map.Entry::getKey).toList();
            return listeners.cancel(caller.client(), all).thenApply(done -> ConfigAnswers.changed(List.of()));
        }
        GrayClient claims = caller.claims("");
        String address = caller.origin().apparentAddress();
        String application = caller.application();
        Map<Named, ConfigListenerView> all = new LinkedHashMap<>(2 * admitted.size());
        admitted.forEach(each -> all.put(
                each.getKey(),
                new ConfigListenerView(
                        address,
                        application,
                        Origin.Protocol.GRPC,
                        Objects.requireNonNullElse(each.getValue().md5(), ""),
                        claims,
                        ListenerOutcome.reported(
                                each.getValue().outcome(), each.getValue().reason()))));
        // Listen first and compare afterwards, so no change is missed in between.
        return listeners
                .listen(caller.client(), all)
                .thenApply(begun -> compare(
                        caller, claims, listen.compareAll() ? copies(caller) : admitted, denied, listen.compareAll()));
    }

    /** A listener outlasts its request, so {@link RightsWatch} must know whose it is. */
    private static boolean admits(Caller caller, AccessPolicy.Decision decision) {
        if (decision.allowed()) {
            caller.connection().usedBy(decision.principal());
        }
        return decision.allowed();
    }

    private List<Map.Entry<Named, Known>> copies(Caller caller) {
        List<Map.Entry<Named, Known>> copies = new ArrayList<>();
        for (Map.Entry<Named, String> each : listeners.copies(caller.client())) {
            Named named = each.getKey();
            Entry entry = new Entry(named.key().dataId(), named.key().group(), named.tenant());
            copies.add(Map.entry(named, new Known(entry, each.getValue())));
        }
        return copies;
    }

    private OutboundEnvelope compare(
            Caller caller, GrayClient claims, List<Map.Entry<Named, Known>> entries, List<Entry> denied, boolean all) {
        var comparison = configuration.comparison(claims);
        List<Entry> stale = new ArrayList<>();
        List<ConfigKey> undecided = new ArrayList<>();
        for (Map.Entry<Named, Known> each : entries) {
            ConfigKey key = each.getKey().key();
            ConfigOperator.Copy copy = comparison.apply(key, each.getValue().md5());
            if (copy == ConfigOperator.Copy.STALE) {
                stale.add(each.getValue().entry());
            } else if (copy == ConfigOperator.Copy.UNDECIDED) {
                undecided.add(key);
            }
        }
        if (!undecided.isEmpty()) {
            listeners.notifyWhen(
                    configuration::isComplete,
                    (key, view) -> configuration.compare(key, view.claims(), view.md5()) == ConfigOperator.Copy.LOST,
                    caller.client(),
                    undecided);
        }
        return ConfigAnswers.changed(stale, denied, all && !undecided.isEmpty());
    }

    CompletionStage<OutboundEnvelope> fuzzyWatch(Caller caller, ConfigRequest.Watch watch) {
        FuzzyPattern pattern = FuzzyPattern.parse(watch.pattern());
        OutboundEnvelope success = ConfigAnswers.done(watch.answerType());
        return switch (watch.watchType()) {
            case NamingFuzzyWatchRequest.WATCH -> {
                // A member that lags would report the entries that it lacks as deleted.
                configuration.checkComplete(pattern.text());
                yield FuzzyWatchAnswers.of(
                        listeners.watch(caller.client(), pattern, watch.initializing(), watch.known()),
                        success,
                        "entries that match " + pattern.text());
            }
            case NamingFuzzyWatchRequest.CANCEL_WATCH ->
                listeners.cancelWatch(caller.client(), pattern).thenApply(done -> success);
            default ->
                throw new RegistryException(
                        ErrorCode.INVALID_PARAMETER,
                        "watchType: " + UntrustedText.sanitize(watch.watchType())
                                + " (expected: WATCH or CANCEL_WATCH)");
        };
    }

    static ConfigKey key(Entry entry) {
        return ConfigNames.key(entry.tenant(), entry.group(), entry.dataId());
    }
}
