package io.registry.distro.sim;

import io.registry.distro.message.DistroMessage;
import io.registry.distro.message.DistroMessage.BucketPart;
import io.registry.distro.message.DistroMessage.BucketSync;
import io.registry.distro.message.DistroMessage.Sync;
import io.registry.distro.message.RecordUpdate;
import io.registry.distro.message.RecordUpdate.Reference;
import io.registry.distro.model.Checksum;
import io.registry.distro.sim.engine.Chance;
import java.util.List;

/**
 * Mistakes in the code of nodes, such as come up in the field: now and then a listener throws, and some records cannot be
 * written to a message, or not be read from one. They end when the world is healed.
 */
public final class Flaws {

    /** What a listener throws that has one. */
    public static final class Flaw extends RuntimeException {

        private static final long serialVersionUID = 1L;

        /** Makes one. */
        public Flaw() {
            super("a flaw, on purpose", null, false, false);
        }
    }

    private static final double RUNS_WITHOUT = 0.5;
    private static final double THROWS_MOST = 0.05;

    /** One write of so many cannot be read. */
    private static final int UNREADABLE_OF = 20;

    private final Chance chance;
    private double odds;

    /** Makes the flaws of a world; none where nothing is to go wrong in it. */
    public Flaws(Chance all, Mischief mischief) {
        this.chance = all.of("flaws");
        this.odds = mischief.equals(Mischief.NONE) || chance.odds(RUNS_WITHOUT) ? 0 : THROWS_MOST * chance.share();
    }

    /** Mends the code. */
    public void stop() {
        odds = 0;
    }

    /** Returns whether a listener throws now. */
    public boolean strikes() {
        return odds > 0 && chance.odds(odds);
    }

    /** Throws now and then. */
    public void strike() {
        if (strikes()) {
            throw new Flaw();
        }
    }

    /** Returns whether a message that cannot be read cannot even be sent. */
    public boolean isAlsoUnsendable() {
        return chance.odds(0.3);
    }

    /** Returns the number of a message that holds what cannot be read; 0 where all of it can. */
    public <K, D> long unreadable(DistroMessage<K, D> message) {
        if (odds == 0) {
            return 0;
        }
        if (message instanceof Sync<K, D> sync) {
            return isUnreadable(sync.updates()) ? sync.sequence() : 0;
        }
        if (message instanceof BucketSync<K, D> buckets) {
            for (BucketPart<K, D> part : buckets.parts()) {
                if (isUnreadable(part.updates())) {
                    return buckets.sequence();
                }
            }
        }
        return 0;
    }

    private static <K, D> boolean isUnreadable(List<RecordUpdate<K, D>> updates) {
        for (RecordUpdate<K, D> update : updates) {
            long write = Checksum.of(
                    Checksum.of(update.client().value()), update.version().latest());
            if (!(update instanceof Reference) && Math.floorMod(write, UNREADABLE_OF) == 0) {
                return true;
            }
        }
        return false;
    }
}
