package io.registry.server.api.config;

import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.LongTexts;
import io.registry.server.api.config.history.ChangeSetCalls;
import io.registry.server.api.config.history.RollbackCalls;
import io.registry.server.api.config.listeners.ConfigPolls;
import io.registry.server.auth.AccessConfig;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Authenticator;
import io.registry.server.auth.DenialReport;
import io.registry.server.core.ManualTime;
import io.registry.server.core.UnkeptLog;
import io.registry.server.core.config.ConfigEvents;
import io.registry.server.core.config.ConfigLimits;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.Rollbacks;
import io.registry.server.core.config.TextCheck;
import io.registry.server.core.event.EventBus;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A store of at most three entries with its long polls, on a virtual clock. */
public final class ConfigFixture {
    private static final long ROOM = 3_000;

    public final ManualTime time = new ManualTime();
    private final RegistryLoop loop = new RegistryLoop(time, 1_000);
    public final PersistentStore store = new PersistentStore();
    private final EventBus events = new EventBus();
    private long lastId;
    public BooleanSupplier complete = () -> true;
    public boolean logInOrder = true;
    public final ConfigOperator configuration = new ConfigOperator(
            store,
            new UnkeptLog(loop, store, new ConfigEvents(events), () -> logInOrder),
            time::wallMillis,
            () -> ++lastId,
            () -> complete.getAsBoolean(),
            new ConfigLimits(1_000, 3, new ConfigLimits.History(30, Duration.ofDays(30), 1 << 20)),
            TextCheck.NONE,
            null);
    public final ConfigPolls polls = pollsWithRoom(ROOM);

    public ConfigFixture() {
        events.subscribers(List.of(polls));
        loop.afterEachTurn(events::deliver);
    }

    public ConfigPolls pollsWithRoom(long bytes) {
        return new ConfigPolls(configuration, policy(), loop, copies -> {}, bytes, 9);
    }

    AccessPolicy policy() {
        return new AccessPolicy(
                store,
                credentials -> Authenticator.Identity.unknown("nobody is known"),
                new AccessConfig(AccessConfig.Login.OPEN, AccessConfig.Login.OPEN, AccessConfig.Login.OPEN),
                new DenialReport(() -> 0),
                () -> 0,
                denial -> {});
    }

    public void publish(String dataId) {
        configuration
                .publish(
                        Origin.of(Origin.Protocol.HTTP, ""),
                        new ConfigKey("", "G", dataId),
                        new Draft("text", "", "", "", null, null),
                        Precondition.ANY)
                .toCompletableFuture()
                .join();
        time.advance(Duration.ZERO);
    }

    /** Returns the routes of a member that nobody listens to. */
    public ConfigRoutes routes(Consumer<? super RegistryEvent> audit) {
        ConfigCalls calls = new ConfigCalls(configuration, audit);
        RollbackCalls rollbacks = new RollbackCalls(
                new ChangeSetCalls(calls, policy()),
                new Rollbacks(store, configuration),
                (keys, retrying) -> CompletableFuture.completedFuture(key -> false));
        return new ConfigRoutes(calls, rollbacks, polls, new LongTexts(2 << 20, 1 << 20), policy(), () -> 0);
    }
}
