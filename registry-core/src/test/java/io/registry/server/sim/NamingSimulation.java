package io.registry.server.sim;

import io.registry.distro.sim.Faults;
import io.registry.distro.sim.Violation;
import io.registry.distro.sim.engine.Chance;
import io.registry.distro.sim.engine.Settling;
import java.time.Duration;

/** One run: injects faults, lets the cluster settle, then checks the nodes and consumers. */
final class NamingSimulation {

    /** The family of plans from which a run draws. */
    enum Kind {
        WILD,
        GENTLE,
        STILL,
        CUT,
        /** A cut, during which connections move. */
        MOVED,
        /** Wild, under zones and rules that change. */
        ZONED,
        /** Gentle, with a warm-up. */
        WARMED;

        NamingPlan plan(long seed) {
            Chance chance = new Chance(seed).of("naming plan");
            return switch (this) {
                case WILD, ZONED -> NamingPlan.wild(chance);
                case GENTLE, WARMED -> NamingPlan.gentle(chance);
                case STILL -> NamingPlan.still(chance);
                case CUT -> NamingPlan.cut();
                case MOVED -> NamingPlan.moved();
            };
        }
    }

    /**
     * The result of a run without violations.
     *
     * @param traceHash a hash of all events
     * @param said the number of responses and pushes
     * @param settledMillis the time from the last fault to convergence
     */
    record Outcome(long traceHash, long events, long said, long settledMillis) {}

    private static final Duration STEP = Duration.ofSeconds(1);

    /** Long enough for stopping nodes to restart and paused ones to resume. */
    private static final int STEPS_TO_BE_WHOLE = 330;

    /** The steps allowed for convergence on a healthy network. Mass-loss protection takes 60 of them. */
    private static final int STEPS_TO_SETTLE = 160;

    private final Kind kind;
    private final NodeMake make;

    NamingSimulation(Kind kind, NodeMake make) {
        this.kind = kind;
        this.make = make;
    }

    /**
     * Runs one seed.
     *
     * @throws Violation if an invariant fails; the message explains how to reproduce it
     */
    Outcome run(long seed) {
        NamingWorld world = new NamingWorld(seed, kind.plan(seed), make);
        try {
            return run(world);
        } catch (RuntimeException | Violation e) {
            throw new Violation(
                    e.getMessage() + "\n  seed " + seed + " " + kind + "\n  " + world.plan() + "\n"
                            + world.trace().lastEvents() + "  again: mvn test -pl registry-core -am"
                            + " -Dtest=NamingSimulationTest -Dsurefire.failIfNoSpecifiedTests=false -Dsim.first=" + seed
                            + " -Dsim.count=1",
                    e);
        }
    }

    /** Runs one seed and returns the trace lines that contain a string, and any violation. */
    String story(long seed, String word) {
        NamingWorld world = new NamingWorld(seed, kind.plan(seed), make);
        world.trace().keepAll();
        String end = "";
        try {
            run(world);
        } catch (RuntimeException | Violation e) {
            end = e.toString();
        }
        return world.plan() + "\n" + world.trace().eventsAbout(word) + end;
    }

    private Outcome run(NamingWorld world) {
        Faults faults = new Faults(world);
        NamingChurn churn = new NamingChurn(world);
        if (kind == Kind.ZONED) {
            world.traffic().start();
        } else if (kind == Kind.WARMED) {
            world.traffic().warmUp();
        }
        world.startNodes();
        churn.start();
        faults.start();
        if (kind == Kind.CUT || kind == Kind.MOVED) {
            new MemberCutOff(world, kind == Kind.MOVED).start();
        }
        pass(world, world.plan().trouble());
        faults.stop();
        churn.stop();
        world.traffic().stop();
        world.heal();
        becomeWhole(world);
        world.noteWhatIsLost();
        long quietMillis = world.loop().nowMillis();
        settle(world);
        long settledMillis = world.loop().nowMillis() - quietMillis;
        return new Outcome(
                world.trace().hash(), world.loop().happened(), world.checks().sentCount(), settledMillis);
    }

    private static void pass(NamingWorld world, Duration time) {
        String objection = world.pass(time);
        if (objection != null) {
            throw new Violation(objection);
        }
    }

    private static void becomeWhole(NamingWorld world) {
        for (int step = 0; step < STEPS_TO_BE_WHOLE; step++) {
            boolean whole = world.memberNodes().stream().allMatch(node -> {
                NodeProcess process = node.process();
                return process != null && !process.isDraining() && !process.isStandingStill();
            });
            if (whole) {
                return;
            }
            pass(world, STEP);
        }
        throw new Violation("a node has not come back");
    }

    private static void settle(NamingWorld world) {
        NamingAgreement agreement = new NamingAgreement(world);
        String objection = Settling.objection(STEPS_TO_SETTLE, () -> pass(world, STEP), agreement::objection);
        if (objection != null && !isSettledButForContent(world, agreement)) {
            throw new Violation("not settled after " + STEPS_TO_SETTLE + " s: " + objection);
        }
    }

    /** With clock skew or after a timeout, the earlier of two registrations may win. That is permitted. */
    private static boolean isSettledButForContent(NamingWorld world, NamingAgreement agreement) {
        boolean wrong = world.plan().mischief().skewMillis() > 0;
        return world.noteWhatIsStale(wrong) > 0 && agreement.objection() == null;
    }
}
