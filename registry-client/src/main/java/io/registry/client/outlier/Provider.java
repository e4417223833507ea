package io.registry.client.outlier;

import java.time.Duration;

/**
 * The evidence against one address, and its trials while it is set aside.
 *
 * <p>The evidence is a cumulative sum of log-likelihood ratios (E. S. Page, "Continuous inspection schemes", 1954). It
 * weighs "this provider is clearly worse than its peers" against "it is like them". So five or six bad calls in a row
 * suffice among flawless peers, a provider that fails now and then is found later, and a fault of all adds up to nothing.
 *
 * <p><b>Threading</b>: under the lock of {@link OutlierDetector}. Times are those of its clock, in nanoseconds.
 */
final class Provider {

    /** A provider that is like its peers reaches this about once in e^13, or 440,000, calls. */
    private static final double EVIDENCE_ENOUGH = 13;

    /** "Clearly worse" is to fail this part of the calls that the peers get right, or three times as often as they do. */
    private static final double EXCESS = 0.2;

    private static final long PAUSE_FIRST = Duration.ofSeconds(5).toNanos();

    /** At 20 calls a second, failed trials then cost 0.17% of the calls. */
    private static final long PAUSE_MAX = Duration.ofSeconds(30).toNanos();

    /** A provider that is set aside again within this time goes on with its longer pauses. */
    private static final long RELAPSE = Duration.ofMinutes(5).toNanos();

    /** Where calls are rare, every pause is over by the next one. This keeps failed trials below 5% of them. */
    private static final int CALLS_BETWEEN_TRIALS = 20;

    /** One good trial says little of a provider that fails only some of its calls. */
    private static final int GOOD_TRIALS = 3;

    /** Calls that are found late within this time have met one pause, of the provider or of this process. */
    private static final long ONE_PAUSE = Duration.ofMillis(20).toNanos();

    private final String address;
    private final long warmAt;
    private long usedAt;
    private long lateAt;
    private boolean forgotten;
    private boolean failedLast;

    private double evidence;
    private double creditOfGoodCall;

    private boolean aside;
    private long changedAt;
    private long pause;
    private long trialAt;
    private long trialAtCall;
    private int goodTrials;

    Provider(String address, long now, long warmAt) {
        this.address = address;
        this.warmAt = warmAt;
        this.usedAt = now;
        this.lateAt = now - ONE_PAUSE;
        this.changedAt = now - RELAPSE;
    }

    String address() {
        return address;
    }

    boolean isWarmingUp(long now) {
        return now - warmAt < 0;
    }

    void use(long now) {
        usedAt = now;
    }

    long usedAt() {
        return usedAt;
    }

    boolean isAside() {
        return aside;
    }

    void forget() {
        forgotten = true;
    }

    /** Returns whether a call says something of the provider as it is now, and is not from before its last change. */
    boolean counts(long beganAt) {
        return !forgotten && beganAt - changedAt >= 0;
    }

    void ended(boolean failed) {
        failedLast = failed;
    }

    /** Returns whether the last of its calls that has ended has failed. A late trial then shows no improvement. */
    boolean failedLast() {
        return failedLast;
    }

    /** Notes a late call, and returns whether that says more than the previous one did. */
    boolean lateAnew(long now) {
        boolean anew = now - lateAt >= ONE_PAUSE;
        lateAt = anew ? now : lateAt;
        return anew;
    }

    void weighGoodCall() {
        evidence = Math.max(0, evidence - creditOfGoodCall);
    }

    /** Returns whether the provider is now an outlier. */
    boolean weighBadCall(double badRateOfPeers) {
        double alike = Math.min(badRateOfPeers, 0.999);
        double worse = Math.max(alike + EXCESS * (1 - alike), Math.min(3 * alike, 0.9));
        creditOfGoodCall = Math.log((1 - alike) / (1 - worse));
        evidence += Math.log(worse / alike);
        return evidence >= EVIDENCE_ENOUGH;
    }

    /** {@code calls} is the number of calls to the service so far, here and below. */
    void setAside(long now, long calls) {
        pause = now - changedAt < RELAPSE ? pause : 0;
        aside = true;
        changedAt = now;
        failTrial(now, calls);
    }

    /** Returns whether a trial is due. If so, the next is not, even if this one is never made or never ends. */
    boolean claimTrial(long now, long calls) {
        boolean due = now - trialAt >= 0 && calls >= trialAtCall;
        if (due) {
            postponeTrial(now, calls);
        }
        return due;
    }

    void failTrial(long now, long calls) {
        goodTrials = 0;
        pause = Math.min(PAUSE_MAX, Math.max(PAUSE_FIRST, 2 * pause));
        postponeTrial(now, calls);
    }

    /** Returns whether the provider has passed enough trials. If not, the next is due at once. */
    boolean passTrial(long now) {
        trialAt = now;
        trialAtCall = 0;
        return ++goodTrials >= GOOD_TRIALS;
    }

    void takeBack(long now) {
        aside = false;
        changedAt = now;
        evidence = 0;
    }

    private void postponeTrial(long now, long calls) {
        trialAt = now + pause;
        trialAtCall = calls + CALLS_BETWEEN_TRIALS;
    }
}
