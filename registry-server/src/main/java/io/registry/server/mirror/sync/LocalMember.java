package io.registry.server.mirror.sync;

import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.Outcome;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.command.ImportOperator;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.query.Discovery;
import io.registry.server.core.service.Framework;
import io.registry.server.core.service.ServiceView;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * This member's core, reached from the client loop. It also decides how much of its state the member can vouch for: one
 * that lists what others know to be dead would keep it alive on the other side.
 *
 * <p><b>Threading</b>: on the client loop.
 */
final class LocalMember implements Local {

    /** After this time without an answer from the core, its state counts as frozen. */
    private static final long STUCK_MILLIS = 15_000;

    private final ClientLoop loop;
    private final Discovery discovery;
    private final ImportOperator imports;
    private final Readiness readiness;

    private boolean exporting = true;
    private Set<ClientId> doubtful = Set.of();
    private boolean asking;
    private long askedMillis;

    LocalMember(ClientLoop loop, Discovery discovery, ImportOperator imports, Readiness readiness) {
        this.loop = loop;
        this.discovery = discovery;
        this.imports = imports;
        this.readiness = readiness;
    }

    boolean isServing() {
        return readiness.isServing();
    }

    @Override
    public boolean isBehind() {
        return readiness.isBehind();
    }

    /** Any thread may call this. */
    boolean hasCopies() {
        return discovery.services(null).stream()
                .anyMatch(view -> !view.publishedBy(MirrorIds::isImports).isEmpty());
    }

    List<ServiceKey> services() {
        return List.copyOf(discovery.keys(null));
    }

    @Override
    public boolean hasInstances(ServiceKey service) {
        ServiceView view = discovery.service(service);
        return view != null && view.ephemeral() && view.hasInstances();
    }

    @Override
    public List<Instance> exports(ServiceKey service) {
        ServiceView view = discovery.service(service);
        if (view == null || !exporting) {
            return List.of();
        }
        List<Instance> copies = Copies.toExport(view);
        if (doubtful.isEmpty()) {
            return copies;
        }
        Set<InstanceKey> certain = view.publishedBy(client -> !doubtful.contains(client)).stream()
                .filter(each -> !MirrorIds.isCopy(each))
                .map(Instance::key)
                .collect(Collectors.toSet());
        return copies.stream().filter(copy -> certain.contains(copy.key())).toList();
    }

    @Override
    public Optional<Instance> substitute(ServiceKey service, Instance copy) {
        ServiceView view = discovery.service(service);
        if (view == null) {
            return Optional.empty();
        }
        return view.publishedBy(any -> true).stream()
                .filter(each -> each.key().equals(copy.key()) && !MirrorIds.isCopy(each))
                .map(view::withOverrides)
                .filter(each -> each.metadata().size() < copy.metadata().size()
                        && copy.metadata()
                                .entrySet()
                                .containsAll(each.metadata().entrySet()))
                .max(Comparator.comparing((Instance each) -> Collections.max(Framework.in(each))))
                .map(each -> copy.with(copy.weight(), true, new TreeMap<>(each.metadata())));
    }

    /** Returns what some members have imported from a source, as far as this one knows. */
    List<Instance> importedBy(List<NodeId> members, String source, ServiceKey service) {
        ServiceView view = discovery.service(service);
        return view == null
                ? List.of()
                : view.publishedBy(
                        client -> members.stream().anyMatch(member -> MirrorIds.isImports(client, source, member)));
    }

    /** Checks what this member can vouch for, and calls {@code changed} if any export may differ. */
    void check(Runnable changed) {
        boolean stuck = asking && loop.nowMillis() - askedMillis > STUCK_MILLIS;
        boolean able = !stuck && readiness.phase() != Readiness.Phase.OUTSIDE;
        if (able != exporting) {
            exporting = able;
            changed.run();
        }
        if (!asking) {
            asking = true;
            askedMillis = loop.nowMillis();
            onLoop(
                    imports.orphansOfMinority(),
                    orphans -> {
                        asking = false;
                        if (!orphans.equals(doubtful)) {
                            doubtful = orphans;
                            changed.run();
                        }
                    },
                    overload -> asking = false);
        }
    }

    @Override
    public void publish(
            String source,
            ServiceKey service,
            List<Instance> copies,
            Consumer<ImportOperator.Imported> done,
            Consumer<RegistryException> failed) {
        onLoop(imports.publish(source, service, copies), done, failed);
    }

    /** Drops what absent members imported from these sources. If the core is overloaded, the next call does. */
    void dropOrphans(Set<String> sources) {
        Outcome.ignore(imports.dropOrphans(sources).toCompletableFuture());
    }

    /** The stage may complete in a turn of the core that this thread runs, so the callbacks are always queued. */
    private <T> void onLoop(CompletionStage<T> stage, Consumer<T> done, Consumer<RegistryException> failed) {
        Outcome.of(
                stage.toCompletableFuture(),
                (value, failure) -> loop.after(
                        Duration.ZERO,
                        failure == null ? () -> done.accept(value) : () -> failed.accept((RegistryException) failure)));
    }
}
