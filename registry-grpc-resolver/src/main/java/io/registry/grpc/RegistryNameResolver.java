package io.registry.grpc;

import io.grpc.NameResolver;
import io.grpc.SynchronizationContext;
import io.grpc.SynchronizationContext.ScheduledHandle;
import io.registry.api.NamingService;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.ServiceListener;
import io.registry.api.model.Instance;
import io.registry.api.select.InstanceSelector;
import io.registry.api.select.Outliers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves one service for one channel.
 *
 * <p>Lists are numbered before their addresses are resolved, so that a slow lookup cannot replace a newer list.
 *
 * <p><b>Threading</b>: gRPC's calls and the results run in the channel's synchronization context. The offload executor
 * calls the client, in order, and looks up addresses, concurrently. No thread waits for the registry.
 */
final class RegistryNameResolver extends NameResolver {

    private static final Logger log = LoggerFactory.getLogger(RegistryNameResolver.class);

    /** For failures that gRPC does not retry because the channel has addresses. The client's default is the same. */
    private static final Duration RETRY = Duration.ofSeconds(3);

    private final Target target;
    private final NamingSource source;
    private final Args args;
    private final InstanceSelector selector;
    private final ServiceListener listener;
    private final SynchronizationContext context;
    private final Executor offload;
    private volatile boolean over;
    private volatile Outliers outliers = Outliers.none();
    private volatile String namespace = "";

    /** Completes when no call of {@code subscribeAsync} is pending. In ordered tasks only. */
    private CompletableFuture<Void> subscribing = CompletableFuture.allOf();

    // In the synchronization context only.
    private CompletableFuture<@Nullable Void> work = CompletableFuture.completedFuture(null);
    private @Nullable ChannelUpdates updates;
    private @Nullable List<Instance> instances;
    private @Nullable ScheduledHandle retry;
    private long lists;
    private long published;
    private String lastWarning = "";

    /** Whether the last lookup and subscription are pending or have succeeded. */
    private boolean following;

    /** Whether the listener has been called since then, which makes the result of the lookup outdated. */
    private boolean notified;

    RegistryNameResolver(Target target, NamingSource source, Args args) {
        this.target = target;
        this.source = source;
        this.args = args;
        this.selector = InstanceSelector.clusters(target.clusters()).and(InstanceSelector.healthy());
        this.context = args.getSynchronizationContext();
        this.listener = change -> inContext(() -> {
            notified = true;
            resolve(change.instances());
        });
        Executor given = args.getOffloadExecutor();
        this.offload = given == null ? Runnable::run : given;
    }

    /** Returns the name of the service, in the characters that an authority may have. */
    @Override
    public String getServiceAuthority() {
        StringBuilder authority = new StringBuilder();
        for (byte each : target.service().getBytes(StandardCharsets.UTF_8)) {
            char character = (char) (each & 0xff);
            if (character < 0x80 && (Character.isLetterOrDigit(character) || "-._~".indexOf(character) >= 0)) {
                authority.append(character);
            } else {
                authority.append('%').append(String.format("%02X", (int) character));
            }
        }
        return authority.toString();
    }

    @Override
    public void start(Listener2 channel) {
        updates = new ChannelUpdates(target, channel, args.getServiceConfigParser());
        refresh();
    }

    /** Repeats what has failed, and looks up host names again. Changes of the list are pushed. */
    @Override
    public void refresh() {
        if (over || updates == null) {
            return;
        }
        if (!following) {
            following = true;
            notified = false;
            inOrder(this::follow, this::lookupFailed);
        }
        if (instances != null
                && published == lists
                && !updates.current().hosts().isEmpty()) {
            resolve(instances);
        }
    }

    @Override
    public void shutdown() {
        over = true;
        if (retry != null) {
            retry.cancel();
        }
        inOrder(() -> source.release(this::leave), this::leavingFailed);
    }

    /** Runs a task after the previous one, even if that one failed or the executor rejected it. */
    private void inOrder(Runnable task, Consumer<Throwable> onFailure) {
        work = work.thenRunAsync(task, offload).exceptionally(failure -> {
            onFailure.accept(failure);
            return null;
        });
    }

    private void inContext(Runnable task) {
        context.execute(() -> {
            if (!over) {
                task.run();
            }
        });
    }

    private void follow() {
        if (over) {
            return;
        }
        NamingService naming = source.open();
        outliers = Objects.requireNonNullElse(naming.outliers(target.service(), target.group()), outliers);
        namespace = Objects.requireNonNullElse(naming.namespace(), "");
        // A listener receives no event for an initially empty service.
        naming.getAllInstancesAsync(target.service(), target.group())
                .thenAccept(all -> inContext(() -> {
                    if (!notified) {
                        resolve(selector.select(all));
                    }
                }))
                .exceptionally(this::lookupFailed);
        subscribing = CompletableFuture.allOf(
                subscribing,
                naming.subscribeAsync(target.service(), target.group(), selector, listener)
                        .exceptionally(this::subscriptionFailed)
                        .toCompletableFuture());
    }

    /** Waits for pending subscriptions, because the default methods of {@link NamingService} keep no order. */
    private void leave(NamingService naming) {
        var unused = subscribing
                .thenCompose(nothing -> naming.unsubscribeAsync(target.service(), target.group(), selector, listener))
                .exceptionally(this::leavingFailed);
    }

    private void resolve(List<Instance> list) {
        ChannelUpdates channel = Objects.requireNonNull(updates);
        Addresses before = channel.current();
        long number = ++lists;
        instances = list;
        var unused = CompletableFuture.completedFuture(list)
                .thenApplyAsync(each -> Addresses.of(each, before), offload)
                .thenAccept(addresses -> inContext(() -> {
                    if (number > published) {
                        published = number;
                        channel.publish(addresses, outliers, namespace);
                    }
                    if (channel.current().hasUnknownHost()) {
                        refreshLater();
                    }
                }))
                .exceptionally(this::lookupFailed);
    }

    private @Nullable Void lookupFailed(Throwable failure) {
        inContext(() -> {
            following = false;
            if (instances == null) {
                Objects.requireNonNull(updates).fail(cause(failure));
            } else {
                warnAndRetry(cause(failure));
            }
        });
        return null;
    }

    private @Nullable Void subscriptionFailed(Throwable failure) {
        Throwable cause = cause(failure);
        // The client itself repeats a subscription after a transient failure.
        if (!(cause instanceof RegistryException known && known.isRetryable())) {
            inContext(() -> {
                following = false;
                warnAndRetry(cause);
            });
        }
        return null;
    }

    private @Nullable Void leavingFailed(Throwable failure) {
        if (cause(failure) instanceof RegistryException closed) {
            log.debug("not unsubscribed, the client is closed: service={}", target.describe(), closed);
        } else {
            log.warn("not unsubscribed: service={}", target.describe(), cause(failure));
        }
        return null;
    }

    private void warnAndRetry(Throwable cause) {
        if (!cause.toString().equals(lastWarning)) {
            lastWarning = cause.toString();
            log.warn("registry call failed, retrying: service={}", target.describe(), cause);
        }
        refreshLater();
    }

    private void refreshLater() {
        if (retry == null || !retry.isPending()) {
            retry = context.schedule(
                    this::refresh, RETRY.toMillis(), TimeUnit.MILLISECONDS, args.getScheduledExecutorService());
        }
    }

    private static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
