package io.registry.server.api.config;

import io.registry.server.api.config.entries.CheckRoutes;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.LongTexts;
import io.registry.server.api.config.entries.LostRoutes;
import io.registry.server.api.config.entries.ReadRoutes;
import io.registry.server.api.config.entries.SyntaxRoutes;
import io.registry.server.api.config.history.ChangeSetCalls;
import io.registry.server.api.config.history.ChangeSetRoutes;
import io.registry.server.api.config.history.HistoryImportRoutes;
import io.registry.server.api.config.history.RollbackCalls;
import io.registry.server.api.config.history.RollbackRoutes;
import io.registry.server.api.config.history.UndoRoutes;
import io.registry.server.api.config.history.VersionRoutes;
import io.registry.server.api.config.listeners.ConfigPolls;
import io.registry.server.api.config.listeners.ListenerQueries;
import io.registry.server.api.config.listeners.PolledCopies;
import io.registry.server.core.config.HistoryExpiry;
import io.registry.server.core.config.RecoveryTimer;
import io.registry.server.core.config.Rollbacks;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.MajorityClock;
import io.registry.server.core.member.Problem;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.push.ConfigListeners;
import io.registry.server.diagnostics.LostEntryProblems;
import io.registry.server.diagnostics.RejectionProblems;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import java.util.function.Consumer;

/** The HTTP API of configuration entries, with its long polls and the expiry of old versions. */
public final class ConfigFeature implements Feature {

    private final NodeContext node;
    private final ConfigPolls polls;
    private final ListenerQueries listeners;
    private final LongTexts longTexts;
    private final HistoryExpiry historyExpiry;

    /** The limits are those of {@link ConfigPolls} and {@link LongTexts}. */
    public ConfigFeature(
            NodeContext node,
            MajorityClock majority,
            long heldMax,
            int requestsMax,
            int encodedCharsMax,
            long textCacheBytes) {
        this.node = node;
        longTexts = new LongTexts(encodedCharsMax, textCacheBytes);
        PolledCopies copies = new PolledCopies(node.configuration().lost(), node.members());
        polls = new ConfigPolls(node.configuration(), node.policy(), node.loop(), copies, heldMax, requestsMax);
        listeners = new ListenerQueries(
                node.configuration(),
                node.core().configListeners(),
                polls,
                node.members(),
                node.policy(),
                () -> FeatureLevel.of(node.core().local().store().state()));
        historyExpiry = new HistoryExpiry(node.loop(), node.configuration().history(), majority::wallMillis);
    }

    public ConfigListeners.Polls polls() {
        return polls;
    }

    @Override
    public void routes(Routes routes) {
        ConfigCalls calls = new ConfigCalls(node.configuration(), node.audit());
        RollbackCalls rollbacks = new RollbackCalls(
                new ChangeSetCalls(calls, node.policy()),
                new Rollbacks(node.core().local().store(), node.configuration()),
                listeners::ofNacosClients);
        new ConfigRoutes(calls, rollbacks, polls, longTexts, node.policy(), node.nanos()).addTo(routes);
        listeners.addTo(routes);
        new LostRoutes(node.configuration(), node.policy()).addTo(routes);
        new CheckRoutes(node.configuration()).addTo(routes);
        new ChangeSetRoutes(rollbacks).addTo(routes);
        new UndoRoutes(rollbacks).addTo(routes);
        new ReadRoutes(node.configuration(), node.policy(), longTexts).addTo(routes);
        new SyntaxRoutes(node.nanos(), node.configuration().textBytesMax()).addTo(routes);
        new VersionRoutes(node.configuration(), longTexts, node.policy()).addTo(routes);
        new HistoryImportRoutes(calls).addTo(routes);
        new RollbackRoutes(calls, rollbacks, node.policy()).addTo(routes);
    }

    @Override
    public void problems(Consumer<Problem> found) {
        new RejectionProblems(node.core().configListeners()).collect(found);
        new LostEntryProblems(node.configuration().lost()).collect(found);
    }

    @Override
    public void onEvent(RegistryEvent event) {
        if (event instanceof RegistryEvent.RefreshForced forced) {
            node.configuration().refreshes().begin(forced.changes(), node.loop(), (key, md5s) -> {
                node.core().configListeners().notifyHolders(key, md5s);
                polls.notifyHolders(key, md5s);
            });
        }
        polls.accept(event);
    }

    @Override
    public void serving() {
        historyExpiry.start();
        new RecoveryTimer(node.loop(), node.configuration()).start();
    }

    /** Answers the open polls. Their clients poll again at once, so the HTTP port must close next. */
    @Override
    public void stop() {
        polls.release();
    }
}
