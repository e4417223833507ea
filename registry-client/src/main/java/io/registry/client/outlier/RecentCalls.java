package io.registry.client.outlier;

import org.jspecify.annotations.Nullable;

/**
 * The latest results of a service's calls, with which each provider is compared. They are counted and not timed, so the
 * rule works alike at any rate of calls.
 *
 * <p><b>Threading</b>: under the lock of {@link OutlierDetector}.
 */
final class RecentCalls {

    /** Enough to tell that less than 1% of the calls go wrong. */
    private static final int SIZE = 128;

    /** So few results show at once that all providers have begun to fail. */
    private static final int LATEST = 4;

    private final @Nullable Provider[] providers = new Provider[SIZE];
    private final boolean[] bad = new boolean[SIZE];
    private int next;
    private int badCount;

    void add(Provider provider, boolean wentWrong) {
        badCount += (wentWrong ? 1 : 0) - (bad[next] ? 1 : 0);
        providers[next] = provider;
        bad[next] = wentWrong;
        next = (next + 1) % SIZE;
    }

    boolean anyBad() {
        return badCount > 0;
    }

    /**
     * Estimates which part of the calls goes wrong at the other providers that are not set aside. The estimate errs on
     * the high side, and is 1 if nothing is known of them.
     */
    double badRateOfPeers(Provider provider) {
        return badRateOfPeers(provider, LATEST);
    }

    /** The same over all results, so that a few bad ones in a row change little. */
    double lastingBadRateOfPeers(Provider provider) {
        return badRateOfPeers(provider, SIZE);
    }

    private double badRateOfPeers(Provider provider, int latest) {
        int calls = 0;
        int wrong = 0;
        int latestWrong = 0;
        for (int age = 1; age <= SIZE; age++) {
            int at = Math.floorMod(next - age, SIZE);
            Provider peer = providers[at];
            if (peer != null && !peer.equals(provider) && !peer.isAside()) {
                calls++;
                wrong += bad[at] ? 1 : 0;
                latestWrong = calls <= latest ? wrong : latestWrong;
            }
        }
        return Math.max((wrong + 1.0) / (calls + 1), (double) latestWrong / latest);
    }

    /** Returns whether a provider has had more than two thirds of the calls. */
    boolean mostlyWentTo(Provider provider) {
        int calls = 0;
        int own = 0;
        for (Provider each : providers) {
            calls += each == null ? 0 : 1;
            own += provider.equals(each) ? 1 : 0;
        }
        return own * 3 > calls * 2;
    }
}
