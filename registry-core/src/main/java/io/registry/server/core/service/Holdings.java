package io.registry.server.core.service;

import io.registry.distro.model.ClientId;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceMemory;
import io.registry.server.core.client.Publication;
import io.registry.server.core.client.Reserve;
import io.registry.server.core.event.Origin;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts who holds the services, the instances and their memory, copies from other members included.
 *
 * <p>An instance belongs to its connection's holder, or to the host that registered it over HTTP. Holders are neither
 * replicated nor stored. So a copy belongs to its connection or to its own IP address, as a persistent instance does.
 * A service belongs to whoever registered in it last, also while it is empty.
 *
 * <p><b>Threading</b>: on the loop. The reserves may be read from any thread.
 */
public final class Holdings {

    /** The record, the timer and the indexed name that each instance with heartbeats has to itself. */
    public static final int HEARTBEAT_BYTES = 520;

    private final Reserve<HolderId> services;
    private final Reserve<HolderId> instances;
    private final Reserve<HolderId> bytes;
    private final Reserve<String> applicationBytes;
    private final long bytesMax;
    private final InstanceMemory memory;

    /** The names that this member's connections declare. Copies have none. */
    private final Map<ClientId, String> applications = new HashMap<>();

    /** The holders of those records that belong neither to their connection nor to their instance's address. */
    private final Map<ClientId, HolderId> callers = new HashMap<>();

    private final AtomicInteger heartbeatRecords = new AtomicInteger();

    Holdings(long servicesMax, long instancesMax, long bytesMax, InstanceMemory memory) {
        this.memory = memory;
        this.services = new Reserve<>(servicesMax);
        this.instances = new Reserve<>(instancesMax);
        this.bytes = new Reserve<>(bytesMax);
        this.applicationBytes = new Reserve<>(bytesMax);
        this.bytesMax = bytesMax;
    }

    public Reserve<HolderId> services() {
        return services;
    }

    public Reserve<HolderId> instances() {
        return instances;
    }

    /** A holder's instances count in full here, even if they share their memory. */
    public Reserve<HolderId> bytes() {
        return bytes;
    }

    /** The same for all of this member's connections that declare one name. */
    public Reserve<String> applicationBytes() {
        return applicationBytes;
    }

    /** Returns the end of a refusal's message if a holder would be large with so many more bytes, or else nothing. */
    public String blameForHeap(HolderId holder, long more) {
        return bytes.wouldBeLarge(holder, more)
                ? "; this client itself holds too much of that: " + (bytes.held(holder) + more) + " with this write"
                : "";
    }

    /** The same if the client's application would have a tenth of the share, which no ordinary neighbour has. */
    public String blameForHeap(ClientId client, HolderId holder, long more) {
        String own = blameForHeap(holder, more);
        String application = applications.get(client);
        if (!own.isEmpty() || application == null || applicationBytes.held(application) + more <= bytesMax / 10) {
            return own;
        }
        return "; this member's clients of the application " + UntrustedText.sanitize(application)
                + " together hold too much of that: " + (applicationBytes.held(application) + more)
                + " with this write";
    }

    public InstanceMemory memory() {
        return memory;
    }

    /** Estimates the heap of all instances. From any thread. */
    long heapBytes() {
        return memory.bytes() + (long) HEARTBEAT_BYTES * heartbeatRecords.get();
    }

    /** Says for whom a new connection's instances count. */
    public void connected(ClientId client, HolderId holder, @Nullable String application) {
        if (holder.connection() == null) {
            callers.put(client, holder);
        }
        if (application != null) {
            applications.put(client, application);
        }
    }

    /** Call when a client's record has ended, or when a connection ends that has none. */
    public void forget(ClientId client) {
        callers.remove(client);
        applications.remove(client);
    }

    /** Returns who holds a client's publication once this caller has written it. Without a caller, the holder stays. */
    public HolderId holder(ClientId client, Publication publication, @Nullable Origin caller) {
        HolderId known = callers.get(client);
        if (!HeartbeatIds.isBeat(client)) {
            return known == null ? HolderId.ofConnection(client) : known;
        }
        if (caller != null && !caller.address().isEmpty()) {
            return HolderId.ofHost(caller.address());
        }
        return known == null ? HolderId.ofHost(ipOf(publication)) : known;
    }

    private static String ipOf(Publication publication) {
        return publication.instances().get(0).instance().ip();
    }

    /** Counts a publication in place of another. */
    void replaced(
            ServiceEntry service,
            ClientId client,
            @Nullable Publication old,
            @Nullable Publication now,
            @Nullable Origin caller) {
        HolderId before = old == null ? null : holder(client, old, null);
        HolderId after = now == null ? null : holder(client, now, caller);
        if (now != null && after != null) {
            if (after.connection() != null || after.equals(HolderId.ofHost(ipOf(now)))) {
                callers.remove(client);
            } else {
                callers.put(client, after);
            }
            memory.add(now);
            count(after, now, 1);
            assign(service, after);
        }
        if (old != null && before != null) {
            memory.remove(old);
            count(before, old, -1);
        }
        if (HeartbeatIds.isBeat(client)) {
            heartbeatRecords.addAndGet((now == null ? 0 : 1) - (old == null ? 0 : 1));
        }
        String application = applications.get(client);
        if (application != null) {
            applicationBytes.add(application, InstanceMemory.bytes(now) - InstanceMemory.bytes(old));
        }
    }

    private void count(HolderId holder, Publication publication, int sign) {
        instances.add(holder, (long) sign * publication.size());
        bytes.add(holder, sign * InstanceMemory.bytes(publication));
    }

    /** Counts a persistent instance that has come or gone. */
    void persistent(ServiceEntry service, InstanceBytes instance, boolean added) {
        HolderId holder = HolderId.ofHost(ipOf(instance));
        count(holder, instance, added ? 1 : -1);
        if (added) {
            memory.add(instance);
            assign(service, holder);
        } else {
            memory.remove(instance);
        }
    }

    /** Gives a service to a holder, or to nobody once it is removed. */
    void assign(ServiceEntry service, @Nullable HolderId holder) {
        HolderId before = service.holder;
        if (Objects.equals(before, holder)) {
            return;
        }
        if (before != null) {
            services.add(before, -1);
        }
        if (holder != null) {
            services.add(holder, 1);
        }
        service.holder = holder;
    }
}
