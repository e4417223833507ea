package io.registry.server.core.balance;

import java.util.List;

/** The number of clients on each member. There is at least one member. */
record LoadDistribution(List<Integer> clients) {

    /** The relative deviation from the mean that still counts as even. */
    private static final double TOLERANCE = 0.1;

    /** A smaller difference between two members is not worth a migration. */
    private static final int DIFFERENCE_MIN = 3;

    LoadDistribution {
        clients = List.copyOf(clients);
    }

    int total() {
        return clients.stream().mapToInt(Integer::intValue).sum();
    }

    double mean() {
        return total() / (double) clients.size();
    }

    private int max() {
        return clients.stream().mapToInt(Integer::intValue).max().orElse(0);
    }

    private int min() {
        return clients.stream().mapToInt(Integer::intValue).min().orElse(0);
    }

    /** Returns whether all members are within a tenth of the mean, or differ by fewer than three clients. */
    boolean isEven() {
        boolean within = max() <= mean() * (1 + TOLERANCE) && min() >= mean() * (1 - TOLERANCE);
        return within || max() - min() < DIFFERENCE_MIN;
    }

    /** Returns how many clients a member keeps when all are spread evenly: the mean, rounded up. */
    int share() {
        return (int) Math.ceil(mean());
    }

    /** Returns how many members have more than their share; at least 1, to divide by. */
    int overloaded() {
        int share = share();
        return (int) Math.max(1, clients.stream().filter(count -> count > share).count());
    }
}
