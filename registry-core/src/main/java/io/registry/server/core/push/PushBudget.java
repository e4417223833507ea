package io.registry.server.core.push;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time that a member may spend on writing pushes, as a token bucket. Without commands it fills at half the speed of
 * the clock. Commands use the same threads as pushes, so each one slows the refill: to a quarter at 400 commands per
 * second, and to a twentieth at 3,600 and above.
 *
 * <p>Time is measured rather than estimated from bytes, so the budget follows the hardware and the state of the JIT
 * compiler.
 *
 * <p>Overdue pushes ignore the budget, so staleness stays bounded. They are overdue early at first, because the cold start
 * of a few thousand applications is over in seconds. If the budget stays short, the member needs its time for commands,
 * and the delay grows to {@code registry.push.max-delay}. A member that cannot push every subscription once in that time
 * merges less, and needs more cores.
 *
 * <p><b>Threading</b>: on the loop only.
 */
final class PushBudget {

    /** Commands arrive in bursts, so their rate is taken over at least this long. */
    static final long REFILL_MILLIS = 50;

    private static final long CAPACITY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Overdue pushes overdraw the budget. After a storm, this debt is repaid in half a second. */
    private static final long DEBT_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** One pause of the process must not empty the budget. */
    private static final long CHARGE_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final double IDLE_DIVISOR = 2;
    private static final double DIVISOR_MAX = 20;

    /** The divisor grows by one for each command in this time. */
    private static final double COMMAND_NANOS = (double) TimeUnit.MILLISECONDS.toNanos(5);

    private static final long FIRST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /** When the budget has been short for this long, a push waits for the longest delay. */
    private static final long SHORTAGE_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LongSupplier commands;
    private long creditNanos = CAPACITY_NANOS;
    private long refilledNanos;
    private long commandsAtRefill;

    /** Grows with the clock while the bucket is less than half full, and otherwise shrinks. */
    private long shortageNanos;

    /** {@code commands} counts the commands that the member has run. */
    PushBudget(LongSupplier commands, long nowNanos) {
        this.commands = commands;
        this.refilledNanos = nowNanos;
    }

    boolean hasCredit() {
        return creditNanos > 0;
    }

    /** Returns how long a push that is not urgent now waits for credit. */
    long delayNanos(long maxDelayNanos) {
        long grown = (long) ((double) maxDelayNanos * shortageNanos / SHORTAGE_MAX_NANOS);
        return Math.max(grown, Math.min(FIRST_DELAY_NANOS, maxDelayNanos));
    }

    void charge(long nanos) {
        creditNanos = Math.max(-DEBT_MAX_NANOS, creditNanos - Math.min(nanos, CHARGE_MAX_NANOS));
    }

    void refill(long nowNanos) {
        long elapsed = nowNanos - refilledNanos;
        if (elapsed < TimeUnit.MILLISECONDS.toNanos(REFILL_MILLIS)) {
            return;
        }
        long total = commands.getAsLong();
        double divisor = Math.min(DIVISOR_MAX, IDLE_DIVISOR + (total - commandsAtRefill) * COMMAND_NANOS / elapsed);
        creditNanos = Math.min(CAPACITY_NANOS, creditNanos + (long) (elapsed / divisor));
        long change = creditNanos < CAPACITY_NANOS / 2 ? elapsed : -elapsed;
        shortageNanos = Math.max(0, Math.min(SHORTAGE_MAX_NANOS, shortageNanos + change));
        refilledNanos = nowNanos;
        commandsAtRefill = total;
    }
}
