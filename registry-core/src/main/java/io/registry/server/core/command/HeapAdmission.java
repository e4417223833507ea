package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.distro.model.ClientId;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.HolderId;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.InstanceMemory;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.client.Publication;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.naming.Sickness;
import io.registry.server.core.service.Holdings;
import io.registry.server.core.service.ServiceManager;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which instances the heap has room for. Each kind of write ends at its own percentage of their share:
 *
 * <ul>
 *   <li>100 for a large holder, or a client of a large application, so that a leak leaves room for its neighbours.
 *   <li>120 for everybody else, and for a mirror, which stands for many applications.
 *   <li>10 more for an update that adds no instance.
 *   <li>140 for what only repeats instances of other records, or changes weights and states.
 * </ul>
 *
 * <p>The first repetition of an instance is a reconnect, and is never refused. Copies from other members do not come here.
 *
 * <p>Separately, the registrations over gRPC that wait for the loop may take a tenth of the heap. One always passes.
 *
 * <p><b>Threading</b>: on the loop, except {@link #admitPersistent}.
 */
final class HeapAdmission {

    private static final int LARGE_PERCENT = 100;
    private static final int EVERYBODY_PERCENT = 120;
    private static final int UPDATE_PERCENT = 10;
    private static final int REPEAT_PERCENT = 140;

    private final ServiceManager services;
    private final long share;

    HeapAdmission(ServiceManager services, long share) {
        this.services = services;
        this.share = share;
    }

    /**
     * Rejects an ephemeral publication that has no room, or else returns by how many bytes it grows the heap.
     *
     * @param onTheirWay the bytes that other members may have admitted, and that have yet to arrive
     */
    long admit(
            ClientId client,
            HolderId holder,
            boolean newService,
            @Nullable Publication old,
            Publication now,
            long onTheirWay) {
        Holdings holdings = services.holdings();
        long used = services.heapBytes();
        long more = holdings.memory().growth(old, now)
                + serviceBytes(newService)
                + (old == null && HeartbeatIds.isBeat(client) ? Holdings.HEARTBEAT_BYTES : 0);
        if (more <= 0
                || used + more + onTheirWay <= share
                || (old == null && holdings.memory().isFirstRepeat(now))) {
            return more;
        }
        String blame = MirrorIds.isCopy(now.instances().get(0).instance())
                ? ""
                : holdings.blameForHeap(client, holder, InstanceMemory.bytes(now) - InstanceMemory.bytes(old));
        if (holdings.memory().holdsAll(now) || (old != null && differOnlyInState(old, now))) {
            check(used, more, REPEAT_PERCENT, blame);
            return more;
        }
        int update = old != null && now.size() <= old.size() ? UPDATE_PERCENT : 0;
        check(used, more, (blame.isEmpty() ? EVERYBODY_PERCENT : LARGE_PERCENT) + update, blame);
        long max = bytes(EVERYBODY_PERCENT + update);
        if (used + more + onTheirWay > max) {
            throw new RegistryException(
                    ErrorCode.OVERLOADED,
                    figures(used, more) + ", while copies of up to " + onTheirWay + " are on their way between members"
                            + " (expected: at most " + max + ", a share of the heap; try again later)" + blame);
        }
        return more;
    }

    /** Rejects a persistent instance that has no room. Concurrent writes can exceed the bound. From any thread. */
    void admitPersistent(boolean newService, @Nullable InstanceBytes old, InstanceBytes now) {
        long more = InstanceMemory.bytes(now) - InstanceMemory.bytes(old) + serviceBytes(newService);
        if (more > 0 && !(old != null && differOnlyInState(old, now))) {
            String blame = services.holdings()
                    .blameForHeap(HolderId.ofHost(now.instance().ip()), more);
            int percent = blame.isEmpty() ? EVERYBODY_PERCENT : LARGE_PERCENT;
            check(services.heapBytes(), more, percent + (old == null ? 0 : UPDATE_PERCENT), blame);
        }
    }

    /** The message names no other caller, since this one may not be allowed to read that name. */
    private void check(long used, long more, int percent, String blame) {
        if (used + more > bytes(percent)) {
            throw Fault.MEMORY_FULL.error(
                    figures(used, more) + " (expected: at most " + bytes(percent) + ", a share of the heap)"
                            + (blame.isEmpty()
                                    ? "; all clients together have filled it, and the problem capacity names the"
                                            + " largest holder"
                                    : blame));
        }
    }

    private static String figures(long used, long more) {
        return "bytes of services and instances: " + used + " and " + more + " more";
    }

    private long bytes(int percent) {
        return share * percent / 100;
    }

    private static long serviceBytes(boolean newService) {
        return newService ? ServiceManager.SERVICE_BYTES : 0;
    }

    private static boolean differOnlyInState(Publication old, Publication now) {
        List<InstanceBytes> before = old.instances();
        List<InstanceBytes> after = now.instances();
        return before.size() == after.size()
                && IntStream.range(0, after.size()).allMatch(i -> {
                    Instance was = Sickness.unmarked(before.get(i).instance());
                    Instance is = Sickness.unmarked(after.get(i).instance());
                    return is.equals(was.withHealthy(is.healthy()).with(is.weight(), is.enabled(), was.metadata()));
                });
    }
}
