package io.registry.server.core.client;

import java.util.List;

/**
 * The instances that one client registers in one service. A single instance, the usual case, needs no wrapper.
 * Immutable.
 */
public sealed interface Publication permits InstanceBytes, Publication.Batch {

    /** Returns the instances, at least one; unmodifiable. */
    List<InstanceBytes> instances();

    int size();

    /** Returns a checksum that is equal on every member. */
    long sum();

    /** Throws {@link IllegalArgumentException} for an empty list: a publication is never empty. */
    static Publication of(List<InstanceBytes> instances) {
        if (instances.isEmpty()) {
            throw new IllegalArgumentException("instances: none (expected: at least one)");
        }
        return instances.size() == 1 ? instances.get(0) : new Batch(instances);
    }

    /** Two or more instances. */
    record Batch(List<InstanceBytes> instances) implements Publication {

        public Batch {
            instances = List.copyOf(instances);
        }

        @Override
        public int size() {
            return instances.size();
        }

        @Override
        public long sum() {
            long sum = 0;
            for (InstanceBytes instance : instances) {
                sum = sum * 31 + instance.sum();
            }
            return sum;
        }
    }
}
