package io.registry.server.mirror.sync;

import io.registry.server.core.command.NamespaceOperator;
import io.registry.server.core.member.MemberResult;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.push.PushService;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The namespaces that have instances, entries or subscribers in this cluster. Nacos 3 does not list a namespace that was
 * never created, so it must be asked about each of these.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class UsedNamespaces {

    /** The namespaces in which a member has subscribers. */
    record Subscribed(List<String> namespaces) {}

    private static final PeerCall<Mirror.Query, Subscribed> SUBSCRIBED =
            PeerCall.json("mirror.subscribed", Mirror.Query.class, Subscribed.class);

    private final NamespaceOperator namespaces;
    private final PushService pushes;
    private final Members members;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile List<String> ofOthers = List.of();

    /** Every member needs one, since a consumer may be connected to a member without a mirror. */
    public UsedNamespaces(NamespaceOperator namespaces, PushService pushes, Members members) {
        this.namespaces = namespaces;
        this.pushes = pushes;
        this.members = members;
        members.handleAsync(SUBSCRIBED, any -> CompletableFuture.completedFuture(new Subscribed(subscribed())));
    }

    /** The subscribers of other members show one call later, so that a silent member delays nothing. */
    public Set<String> ids() {
        if (asking.compareAndSet(false, true)) {
            var unused = members.askOthers(SUBSCRIBED, new Mirror.Query()).thenAccept(this::take);
        }
        Set<String> used = new TreeSet<>(namespaces.unnamed());
        namespaces.all().stream()
                .map(Namespace::id)
                .filter(id -> !namespaces.entries(id).isEmpty() || namespaces.hasInstances(id))
                .forEach(used::add);
        used.addAll(subscribed());
        used.addAll(ofOthers);
        return used;
    }

    /** One beyond the limit is enough to report it. */
    private List<String> subscribed() {
        return pushes.namespacesOfConsumers().stream()
                .limit(ServicePoller.NAMESPACES_MAX + 1)
                .toList();
    }

    private void take(List<MemberResult<Subscribed>> answers) {
        ofOthers = answers.stream()
                .map(MemberResult::value)
                .filter(Objects::nonNull)
                .flatMap(each -> each.namespaces().stream())
                .toList();
        asking.set(false);
    }
}
