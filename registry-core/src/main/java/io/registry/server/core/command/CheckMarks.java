package io.registry.server.core.command;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.Cause;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.model.NodeId;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.client.Publication;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.CheckRules;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.persistent.PersistentStore;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Connects the checks of ephemeral instances with the records. It tells the checks what this member owns, and writes their
 * results as marks of {@link Sickness.Kind#CHECK}.
 *
 * <p>A registration takes over the mark of its address, whichever client and member had it, so that only a check cures an
 * instance. A mark is therefore remembered for a minute after its client was lost, but not after a deregistration.
 *
 * <p><b>Cost</b>: a lookup for each change while no check is stored. A change of the checks visits the names of all
 * services in all records, and tells only of those whose rule has changed.
 *
 * <p><b>Threading</b>: on the loop.
 */
public final class CheckMarks implements DistroListener<ServiceKey, ClientData>, Consumer<RegistryEvent> {

    /** As long as a client may take to reconnect. */
    private static final Duration REMEMBERED = Duration.ofSeconds(60);

    /**
     * What a client has registered in a service, marks included; no instances if this member owns none there.
     *
     * @param rule the one whose next change will be told; the store may be ahead of it
     */
    public record Owned(ClientId client, ServiceKey service, CheckRule rule, List<Instance> instances) {}

    private record Address(ServiceKey service, InstanceKey instance) {}

    /** Compared by identity, so that the end of one mark does not remove a later one. */
    private static final class Mark {
        final ClientId client;
        final String reason;

        Mark(ClientId client, String reason) {
            this.client = client;
            this.reason = reason;
        }
    }

    private final NodeId self;
    private final RegistryLoop loop;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final PersistentStore store;

    /** The marks in the records of all members, and the remembered ones. */
    private final Map<Address, Mark> marks = new HashMap<>();

    private Consumer<Owned> listener = owned -> {};
    private CheckRules rules = CheckRules.NONE;

    public CheckMarks(
            NodeId self, RegistryLoop loop, DistroProtocol<ServiceKey, ClientData> distro, PersistentStore store) {
        this.self = self;
        this.loop = loop;
        this.distro = distro;
        this.store = store;
    }

    /**
     * Sets who is told what this member owns: the services whose rule has changed, and then each change that may concern
     * the checks. It must not block. Call before the first turn.
     */
    public void listen(Consumer<Owned> told) {
        listener = told;
    }

    /** Visits what this member owns in some services. */
    public void forEachOwned(Predicate<ServiceKey> wanted, Consumer<Owned> each) {
        distro.forEachRecord(record -> {
            if (distro.owns(record.client())) {
                for (ServiceKey service : services(record)) {
                    if (wanted.test(service)) {
                        each.accept(owned(record.client(), service));
                    }
                }
            }
        });
    }

    /** Sets or removes the marks of some instances, by their keys. Does nothing unless this member may write the record. */
    public void mark(ClientId client, ServiceKey service, Map<InstanceKey, @Nullable String> reasons) {
        loop.assertInLoop();
        ClientData data = data(distro.record(client));
        Publication before = data.about(service);
        if (before == null) {
            return;
        }
        Publication after = marked(
                service,
                before,
                each -> reasons.containsKey(each.key()) ? reasons.get(each.key()) : Sickness.Kind.CHECK.reasonOf(each));
        if (!after.equals(before)) {
            distro.annotate(client, data.with(service, after), List.of(service));
        }
    }

    /** Returns a registration with the marks of its addresses. */
    Publication inherit(ServiceKey service, Publication registered) {
        if (marks.isEmpty() || !store.state().checks().inForce(service).probes()) {
            return registered;
        }
        return marked(service, registered, each -> {
            Mark mark = MirrorIds.isCopy(each) ? null : marks.get(new Address(service, each.key()));
            return mark == null ? null : mark.reason;
        });
    }

    private static Publication marked(
            ServiceKey service, Publication publication, Function<Instance, @Nullable String> reasons) {
        return Publication.of(publication.instances().stream()
                .map(each -> {
                    String reason = reasons.apply(each.instance());
                    return Objects.equals(reason, Sickness.Kind.CHECK.reasonOf(each.instance()))
                            ? each
                            : InstanceBytes.of(Sickness.Kind.CHECK.mark(each.instance(), reason), service);
                })
                .toList());
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.ChecksChanged) {
            CheckRules before = rules;
            rules = store.state().checks();
            forEachOwned(service -> !before.inForce(service).equals(rules.inForce(service)), listener);
        }
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {
        ClientId client = change.client();
        DistroRecord<ClientData> before = change.before();
        DistroRecord<ClientData> after = change.after();
        for (ServiceKey service : change.keys()) {
            index(change, service);
        }
        boolean ours = distro.owns(client);
        if (!ours && (before == null || !before.owner().equals(self))) {
            return;
        }
        change.keys().forEach(service -> tell(client, service));
        if (!ours
                || change.keys().isEmpty()
                || (before != null && !before.owner().equals(self))) {
            // The record may have changed its owner.
            services(after).forEach(service -> tell(client, service));
        }
    }

    /** A record that could not be written when the last check was removed still has a mark to lift. */
    private void tell(ClientId client, ServiceKey service) {
        if (!rules.byScope().isEmpty()
                || !reasons(distro.record(client), service).isEmpty()) {
            listener.accept(owned(client, service));
        }
    }

    private void index(DistroChange<ServiceKey, ClientData> change, ServiceKey service) {
        Map<InstanceKey, String> now = reasons(change.after(), service);
        now.forEach((key, reason) -> marks.put(new Address(service, key), new Mark(change.client(), reason)));
        if (marks.isEmpty()) {
            return;
        }
        boolean lost = change.isGone() && change.cause() != Cause.WITHDRAWN;
        for (InstanceKey key : reasons(change.before(), service).keySet()) {
            Address address = new Address(service, key);
            Mark mark = marks.get(address);
            if (now.containsKey(key) || mark == null) {
                continue;
            }
            if (!lost) {
                marks.remove(address);
            } else if (mark.client.equals(change.client())) {
                loop.after(REMEMBERED, () -> marks.remove(address, mark));
            }
        }
    }

    private static Map<InstanceKey, String> reasons(@Nullable DistroRecord<ClientData> record, ServiceKey service) {
        Publication publication = data(record).about(service);
        if (publication == null) {
            return Map.of();
        }
        Map<InstanceKey, String> reasons = new HashMap<>();
        for (InstanceBytes each : publication.instances()) {
            String reason = each.isMarked() ? Sickness.Kind.CHECK.reasonOf(each.instance()) : null;
            if (reason != null) {
                reasons.put(each.instance().key(), reason);
            }
        }
        return reasons;
    }

    private Owned owned(ClientId client, ServiceKey service) {
        Publication publication =
                distro.owns(client) ? data(distro.record(client)).about(service) : null;
        return new Owned(
                client,
                service,
                rules.inForce(service),
                publication == null
                        ? List.of()
                        : publication.instances().stream()
                                .map(InstanceBytes::instance)
                                .toList());
    }

    private static Collection<ServiceKey> services(@Nullable DistroRecord<ClientData> record) {
        return data(record).publications().keySet();
    }

    private static ClientData data(@Nullable DistroRecord<ClientData> record) {
        ClientData data = record == null ? null : record.data();
        return data == null ? ClientData.EMPTY : data;
    }
}
