package io.registry.spring.internal.config;

import io.registry.api.error.RegistryException;
import io.registry.api.listen.ConfigListener;
import io.registry.api.listen.ConfigOutcome;
import io.registry.api.model.Config;
import io.registry.spring.internal.ImportLocation;
import io.registry.spring.internal.MalformedEntryException;
import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.RefreshFailure;
import io.registry.spring.internal.Timers;
import io.registry.spring.internal.refresh.BeanRefresh;
import io.registry.spring.internal.refresh.LogLevels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Follows the imported entries from the end of a context's start until it closes. It keeps the registry's state of each
 * entry beside the application's, and brings the two together whenever anything has happened. A subscription begins
 * with the current state, so a change since the import is not missed. Entries that the client delivers together are
 * taken or rejected together, also after further changes of some of them.
 *
 * <p>A rejected text is tried again after 1 s, and then at growing intervals up to a minute. There are no such timed
 * attempts if a value cannot be bound, a listener has thrown, or a late failure is an {@code IllegalArgumentException}.
 * A failure is <i>late</i> in an init callback, a dependent scoped bean or an event listener, and beans show the new
 * values briefly in such an attempt.
 *
 * <p><b>Threading</b>: all state belongs to a thread of its own.
 */
public final class ImportRefresh implements ApplicationListener<ApplicationEvent> {

    private static final Logger log = LoggerFactory.getLogger(ImportRefresh.class);

    private static final String STATUS_BEAN = "registryImportStatus";
    private static final Duration SUBSCRIBE_AGAIN = Duration.ofSeconds(15);
    private static final Duration CHANGE_AWAITED = Duration.ofSeconds(30);
    private static final long RETRY_MIN_SECONDS = 1;
    private static final long RETRY_MAX_SECONDS = 60;
    /** Logs each document with its values at DEBUG, which {@code --debug} turns on. */
    private static final String YAML_LOGGER = "org.springframework.boot.env.OriginTrackedYamlLoader";

    private final Imports imports;
    private final ConfigurableApplicationContext context;
    private final ImportSources sources;
    private final ImportChange change;
    private final ImportStatus status;
    private final ScheduledThreadPoolExecutor thread = Timers.named("registry-config-refresh");
    /** Held during a change. Reentrant, because a listener of the change may close the context. */
    private final ReentrantLock changing = new ReentrantLock();

    private final Map<ImportedEntry, Follower> followers = new LinkedHashMap<>();
    /** The followers to which the running delivery has brought a change. */
    private final List<Follower> delivered = new ArrayList<>();

    private final Runnable afterDelivery = this::afterDelivery;
    private @Nullable Future<?> retry;
    private long retrySeconds = RETRY_MIN_SECONDS;
    private volatile boolean started;

    private ImportRefresh(
            Imports imports, ApplicationFiles files, LogLevels levels, ConfigurableApplicationContext context) {
        this.imports = imports;
        this.context = context;
        this.sources = new ImportSources(imports, files, context);
        this.change = new ImportChange(imports, sources, new Environments(context.getEnvironment()), levels, context);
        this.status = new ImportStatus(imports.service());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Called before the context has any bean. */
    public static void attach(
            Imports imports, ApplicationFiles files, LogLevels levels, ConfigurableApplicationContext context) {
        imports.log();
        PropertyValues.of(context.getEnvironment().getPropertySources()).checkPlaceholders();
        imports.checkSettings(context.getEnvironment());
        if (imports.isEnabled()) {
            ImportRefresh refresh = new ImportRefresh(imports, files, levels, context);
            imports.settle(refresh.change::attempt, refresh.sources::isImported);
            context.addApplicationListener(refresh);
            context.getBeanFactory().registerSingleton(STATUS_BEAN, refresh.status);
        } else {
            log.info("importing nothing from the registry, since registry.client.enabled is false");
        }
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event.getSource() != context) {
            if (GatewayRoutes.isResult(event)) {
                status.updateRoutes(GatewayRoutes.failure(event));
            } else if (event instanceof ContextRefreshedEvent
                    && event.getSource() instanceof ConfigurableApplicationContext child
                    // A child with imports of its own follows them itself.
                    && child.containsBean(STATUS_BEAN)
                    && status.equals(child.getBean(STATUS_BEAN))) {
                change.adopt(child);
            }
            return;
        }
        if (event instanceof ContextRefreshedEvent) {
            context.getBeanProvider(LoggingSystem.class)
                    .ifAvailable(logging -> logging.setLogLevel(YAML_LOGGER, LogLevel.INFO));
            // Another process may have saved a later snapshot since.
            if (!imports.started()) {
                markGood();
            }
            imports.entries().stream().filter(sources::isImported).forEach(this::begin);
            started = true;
            // This also starts the thread, so that it has the application's class loader.
            thread.execute(this::reconcile);
        } else if (event instanceof ContextClosedEvent) {
            thread.shutdown();
            awaitChange();
            imports.close();
        } else if (started
                && SpringCloud.PRESENT
                && BeanRefresh.isRefresh(event)
                && !changing.isHeldByCurrentThread()) {
            thread.execute(this::reconcile);
        }
    }

    /** A change that ran on would initialize beans again while the context destroys them. */
    private void awaitChange() {
        try {
            if (changing.tryLock(CHANGE_AWAITED.toMillis(), TimeUnit.MILLISECONDS)) {
                changing.unlock();
            } else {
                log.warn("closing during a refresh, which has not ended in {} s", CHANGE_AWAITED.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void begin(ImportedEntry entry) {
        if (!entry.text().isAbsent()) {
            log.info("imported {} from {}", entry, imports.source());
        }
    }

    private void markGood() {
        try {
            imports.copies()
                    .save(imports.entries().stream().filter(sources::isImported).toList());
        } catch (RegistryException e) {
            report("cannot keep the imported entries as good", e.getMessage());
        }
    }

    /** Joins what has arrived to all that it was rejected with, and tries it. */
    private void afterDelivery() {
        Set<Object> joined = new HashSet<>();
        delivered.stream().filter(each -> each.wasBehind).forEach(each -> joined.add(each.changeSet));
        Object changeSet = new Object();
        for (Follower each : followers.values()) {
            if (delivered.contains(each) || joined.contains(each.changeSet)) {
                each.changeSet = changeSet;
                each.rejection = null;
            }
        }
        delivered.clear();
        reconcile();
    }

    private void reconcile() {
        reconcile(false);
    }

    /** Applies as many of the waiting texts as the application can take. */
    private void reconcile(boolean retrying) {
        changing.lock();
        try {
            synchronized (change.monitor()) {
                do {
                    updateFollowers();
                } while (!thread.isShutdown() && applySome());
                updateFollowers();
                if (retrying && !thread.isShutdown() && change.isBehind()) {
                    change.attempt(Map.of())
                            .ifPresent(failure -> log.debug("beans are still behind: {}", failure.detail()));
                }
            }
            followers.values().forEach(Follower::reportHold);
            updateStatus();
            scheduleRetry();
        } catch (RuntimeException e) {
            RefreshFailure failure = RefreshFailure.rejected(e, false);
            report("cannot follow the imported entries", failure.detail());
            waiting().forEach(each -> each.send(failure.outcome()));
        } finally {
            changing.unlock();
        }
    }

    /** Change sets may depend on each other, so this tries all together, then all but one, and only then each alone. */
    private boolean applySome() {
        if (followers.values().stream().anyMatch(each -> each.starting)) {
            return false;
        }
        List<List<Follower>> sets = changeSets();
        List<List<Follower>> choices = new ArrayList<>();
        if (sets.size() > 1) {
            choices.add(sets.stream().flatMap(List::stream).toList());
        }
        if (sets.size() > 2) {
            sets.forEach(out -> choices.add(sets.stream()
                    .flatMap(List::stream)
                    .filter(each -> !out.contains(each))
                    .toList()));
        }
        choices.addAll(sets);
        return choices.stream().anyMatch(choice -> !thread.isShutdown() && apply(choice));
    }

    /** Returns the change sets that are worth an attempt, and rejects those with a malformed text. */
    private List<List<Follower>> changeSets() {
        Map<Object, List<Follower>> behind = new LinkedHashMap<>();
        followers.values().stream()
                .filter(Follower::isBehind)
                .forEach(each -> behind.computeIfAbsent(each.changeSet, any -> new ArrayList<>())
                        .add(each));
        List<List<Follower>> sets = new ArrayList<>();
        for (List<Follower> set : behind.values()) {
            Optional<RefreshFailure> failure = set.stream()
                    .filter(each -> each.malformed != null)
                    .findFirst()
                    .map(bad -> RefreshFailure.togetherWith(bad.entry.location(), RefreshFailure.Reason.MALFORMED));
            if (failure.isPresent()) {
                set.forEach(each -> each.rejection = failure.get());
            } else if (set.stream().anyMatch(Follower::isWaiting)) {
                sets.add(set);
            }
        }
        return sets;
    }

    private List<Follower> waiting() {
        return followers.values().stream().filter(Follower::isWaiting).toList();
    }

    private boolean apply(List<Follower> choice) {
        Map<ImportedEntry, EntryText> texts = new HashMap<>();
        choice.forEach(each -> texts.put(each.entry, each.wanted));
        List<ImportedEntry> before =
                imports.entries().stream().filter(sources::isImported).toList();
        RefreshFailure hold = change.attempt(texts).orElse(null);
        choice.forEach(each -> each.rejection = hold);
        if (hold != null) {
            return false;
        }
        for (ImportedEntry entry : imports.entries()) {
            if (!sources.isImported(entry)) {
                continue;
            }
            if (!before.contains(entry)) {
                begin(entry);
            } else if (texts.containsKey(entry)) {
                log.info("{} has changed", entry);
            }
        }
        markGood();
        return true;
    }

    /** An entry that only a waiting text imports is followed too, since its next change may be the cure. */
    private void updateFollowers() {
        imports.log();
        boolean settled = waiting().isEmpty();
        Object firstStates = new Object();
        for (ImportedEntry entry : imports.entries()) {
            boolean imported = sources.isImported(entry);
            boolean dropped = !imported && (settled || !entry.state().followed());
            Follower follower = followers.get(entry);
            if (dropped) {
                imports.forget(entry);
            }
            if (dropped || !entry.state().followed()) {
                if (follower != null) {
                    follower.end();
                }
            } else if (follower == null) {
                follower = new Follower(entry, firstStates);
                followers.put(entry, follower);
                follower.subscribe();
            } else if (!imported && !follower.wanted.isSameAs(entry.text())) {
                entry.take(follower.wanted);
            }
        }
    }

    private void updateStatus() {
        Map<ImportLocation, Optional<RefreshFailure>> entries = new HashMap<>();
        followers.values().stream()
                .filter(each -> sources.isImported(each.entry))
                .forEach(each -> entries.put(each.entry.location(), each.hold()));
        List<String> outdated = change.restartNeeded();
        status.update(entries, outdated);
        followers.values().forEach(each -> each.reportOutcome(outdated));
    }

    private void scheduleRetry() {
        if (retry != null) {
            retry.cancel(false);
        }
        if (change.isBehind() || followers.values().stream().anyMatch(each -> each.mayPass() || each.dependsOnType())) {
            retry = thread.schedule(this::retry, retrySeconds, TimeUnit.SECONDS);
            retrySeconds = Math.min(retrySeconds * 2, RETRY_MAX_SECONDS);
        }
    }

    private void retry() {
        followers.values().stream().filter(Follower::dependsOnType).forEach(Follower::readType);
        if (change.isBehind() || followers.values().stream().anyMatch(Follower::mayPass)) {
            reconcile(true);
        } else {
            scheduleRetry();
        }
    }

    /** A failure that the close has caused is of no interest. */
    private void report(String effect, @Nullable String cause) {
        if (!thread.isShutdown()) {
            log.error("{}: {}", effect, cause);
        }
    }

    /** What the registry has of one entry. */
    private final class Follower implements ConfigListener {

        private final ImportedEntry entry;
        /** The last well-formed state. */
        private EntryText wanted;

        /** The last state, well-formed or not. */
        private Optional<Config> received;

        private @Nullable RefreshFailure malformed;
        private @Nullable RefreshFailure rejection;
        private @Nullable RefreshFailure denial;
        private @Nullable RefreshFailure reported;
        private boolean ended;

        /** Shared by the followers whose states have arrived together. */
        private Object changeSet;

        /** Whether the application lacked the state before the last one. */
        private boolean wasBehind;

        /** Whether the first state is still to come, which may belong to a change set. */
        private boolean starting = true;

        Follower(ImportedEntry entry, Object changeSet) {
            this.entry = entry;
            this.changeSet = changeSet;
            this.wanted = entry.text();
            this.received = Optional.ofNullable(wanted.config());
        }

        /** The client keeps a subscription through an outage, but drops one that is rejected at once. */
        void subscribe() {
            if (!ended) {
                var unused = imports.service()
                        .subscribeAsync(
                                entry.location().dataId(), entry.location().group(), this)
                        .whenCompleteAsync((nothing, failure) -> subscribed(failure), thread);
            }
        }

        private void subscribed(@Nullable Throwable failure) {
            if (failure instanceof RegistryException known && !known.isRetryable()) {
                denial = new RefreshFailure(RefreshFailure.Reason.DENIED, String.valueOf(known.getMessage()), true);
                var unused = thread.schedule(this::subscribe, SUBSCRIBE_AGAIN.toMillis(), TimeUnit.MILLISECONDS);
            } else {
                denial = null;
            }
            if (failure != null && starting) {
                starting = false;
                reconcile();
            } else {
                reportHold();
                updateStatus();
            }
        }

        void end() {
            ended = true;
            followers.remove(entry);
            imports.service()
                    .unsubscribe(entry.location().dataId(), entry.location().group(), this);
        }

        /** Whether the application lacks the registry's state. */
        boolean isBehind() {
            return (malformed != null || !wanted.isSameAs(entry.text())) && sources.isImported(entry);
        }

        boolean isWaiting() {
            return malformed == null && !isDeleted() && isBehind();
        }

        boolean mayPass() {
            return isWaiting() && rejection != null && rejection.passing();
        }

        boolean dependsOnType() {
            return imports.parser().extension(entry.location().dataId()).isEmpty()
                    && (malformed != null || !wanted.isAbsent());
        }

        /** Servers announce no change of only the type. The client calls the listener if a read shows one. */
        void readType() {
            try {
                imports.service()
                        .getConfig(entry.location().dataId(), entry.location().group());
            } catch (RegistryException e) {
                log.debug("cannot read the type of {}: {}", entry, e.getMessage());
            }
        }

        private boolean isDeleted() {
            return wanted.isAbsent() && entry.state().required();
        }

        Optional<RefreshFailure> hold() {
            if (denial != null || malformed != null) {
                return Optional.ofNullable(denial != null ? denial : malformed);
            }
            if (isDeleted()) {
                return Optional.of(new RefreshFailure(
                        RefreshFailure.Reason.DELETED,
                        "it was deleted, and the next start will fail without it",
                        false));
            }
            return isWaiting() ? Optional.ofNullable(rejection) : Optional.empty();
        }

        void reportHold() {
            RefreshFailure hold = ended || !sources.isImported(entry) ? null : hold().orElse(null);
            if (hold != null && !hold.equals(reported)) {
                String effect =
                        hold.reason() == RefreshFailure.Reason.DENIED ? "cannot follow " : "keeping the old values of ";
                report(effect + entry, hold.detail());
            }
            reported = hold;
        }

        /** Any entry may have a share in the beans that wait for a restart. */
        void reportOutcome(List<String> outdatedBeans) {
            Optional<RefreshFailure> hold = hold().filter(each -> each.reason() != RefreshFailure.Reason.DENIED);
            if (hold.isPresent()) {
                send(hold.get().outcome());
            } else if (isWaiting()) {
                send(ConfigOutcome.APPLYING);
            } else if (!outdatedBeans.isEmpty()) {
                send(ConfigOutcome.restartNeeded("bean=" + String.join(" bean=", outdatedBeans)));
            } else {
                send(ConfigOutcome.APPLIED);
            }
        }

        void send(ConfigOutcome outcome) {
            imports.service()
                    .reportOutcome(entry.location().dataId(), entry.location().group(), received, outcome);
        }

        @Override
        public Executor executor() {
            return thread;
        }

        /** The client's copies follow the servers entry by entry, also for other applications. */
        @Override
        public boolean acceptsDiskCopy() {
            return false;
        }

        @Override
        public Runnable afterChanges() {
            return afterDelivery;
        }

        @Override
        public void onChange(Optional<Config> now) {
            if (ended) {
                return;
            }
            // The first states count as one set, also if the client delivers one before the next is subscribed.
            wasBehind = starting || isBehind();
            starting = false;
            delivered.add(this);
            received = now;
            try {
                wanted = imports.parser().parse(entry.location(), now);
                malformed = null;
            } catch (MalformedEntryException e) {
                malformed = new RefreshFailure(
                        RefreshFailure.Reason.MALFORMED, String.valueOf(e.getMessage()), false, e.position());
            }
            reported = null;
            retrySeconds = RETRY_MIN_SECONDS;
        }
    }
}
