package io.registry.distro;

import io.registry.distro.member.MemberTable;
import io.registry.distro.model.NodeId;
import io.registry.distro.task.DelayTaskEngine;
import java.util.function.LongSupplier;

/**
 * What the send queues of all peers share.
 *
 * @param sequences numbers the messages. It never starts over, so a late acknowledgement cannot be taken for a new one
 */
record SendContext<K, D>(
        LocalNode<K, D> node,
        Versioning versioning,
        Replica<K, D> replica,
        MemberTable members,
        Ownership<K, D> ownership,
        Updates<K, D> updates,
        GuardedListener<K, D> listener,
        DelayTaskEngine<Task> tasks,
        LongSupplier sequences) {

    /** Each peer has two timers: one for its next message, and one for its next probe. */
    record Task(NodeId peer, boolean probe) {}
}
