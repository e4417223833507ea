package io.registry.server.sim;

import io.registry.api.model.ServiceKey;
import io.registry.distro.model.NodeId;
import io.registry.distro.sim.engine.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Cuts one member off from the others, in one direction or both, while heartbeat clients reach all members. From then
 * on, the others must list as healthy every instance whose heartbeats they answer. The connections of the others may move
 * meanwhile, and the member that is cut off must keep listing their instances.
 */
final class MemberCutOff {

    /** By then all clients have registered. */
    private static final long CUT_AT_MILLIS = 20_000;

    /** Lists are checked at short intervals for this long after the cut, and otherwise at long ones. */
    private static final long HEALING_MILLIS = 20_000;

    private static final long SHORT_INTERVAL_MILLIS = 20;
    private static final long LONG_INTERVAL_MILLIS = 500;

    /** The heartbeat timeout, less the time between the owner's receiving a heartbeat and the answer. */
    private static final long TIMEOUT_MILLIS = 14_900;

    /** Streams reconnect one by one, each after its own backoff. */
    private static final long BACKOFF_MILLIS_MAX = 4_000;

    /** How long the members take to see each other after the cut. From then on, heartbeats to any member count. */
    private static final long RECONNECT_MILLIS = BACKOFF_MILLIS_MAX + 1_100;

    private enum Lost {
        BOTH_WAYS,
        INBOUND,
        OUTBOUND
    }

    private final NamingWorld world;
    private final List<NodeId> majority;
    private final NodeId alone;
    private final Lost lost;
    private final long healAtMillis;
    private final boolean moves;

    MemberCutOff(NamingWorld world, boolean moves) {
        Chance chance = world.chance().of("cut");
        this.world = world;
        this.moves = moves;
        this.majority = new ArrayList<>(world.members());
        this.alone = majority.remove(chance.between(0, majority.size() - 1));
        this.lost = chance.pick(List.of(Lost.values()));
        this.healAtMillis = CUT_AT_MILLIS + (chance.odds(0.5) ? 40_000 + chance.upTo(1_000) : chance.upTo(55_000));
    }

    /** Call at the start of a run, once it has its clients. */
    void start() {
        world.beaters().forEach(BeaterModel::chooseNodesAtRandom);
        world.loop().after(CUT_AT_MILLIS, this::cut);
        Chance backoff = world.chance().of("backoff");
        for (NodeId other : majority) {
            world.loop()
                    .after(
                            healAtMillis + backoff.upTo(BACKOFF_MILLIS_MAX),
                            () -> world.network().mend(other, alone));
            world.loop()
                    .after(
                            healAtMillis + backoff.upTo(BACKOFF_MILLIS_MAX),
                            () -> world.network().mend(alone, other));
        }
    }

    private void cut() {
        for (NodeId other : majority) {
            if (lost != Lost.OUTBOUND) {
                world.network().cut(other, alone);
            }
            if (lost != Lost.INBOUND) {
                world.network().cut(alone, other);
            }
        }
        if (moves) {
            Chance when = world.chance().of("moves");
            world.sdks()
                    .forEach(client -> world.loop().after(when.upTo(healAtMillis - CUT_AT_MILLIS), () -> move(client)));
        }
        for (BeaterModel client : world.beaters()) {
            check(client, Objects.requireNonNull(client.lastHeartbeat()).millis(), true);
        }
    }

    private void move(SdkModel client) {
        Link link = Objects.requireNonNull(client.link());
        if (!link.process().id().equals(alone)) {
            link.reset();
            client.published().keySet().forEach(service -> checkMoved(client, service));
        }
    }

    private void checkMoved(SdkModel client, ServiceKey service) {
        long nowMillis = world.loop().nowMillis();
        if (!NamingAgreement.shown(Objects.requireNonNull(world.process(alone)), service)
                .containsKey(client.address())) {
            world.objectsTo(alone + " hides the moved instance " + client.name() + ", " + (nowMillis - healAtMillis)
                    + " ms after the end of its cut " + lost);
        }
        if (nowMillis < world.plan().trouble().toMillis()) {
            world.loop().after(interval(nowMillis), () -> checkMoved(client, service));
        }
    }

    private long interval(long nowMillis) {
        boolean healing = nowMillis > healAtMillis - LONG_INTERVAL_MILLIS && nowMillis < healAtMillis + HEALING_MILLIS;
        return healing ? SHORT_INTERVAL_MILLIS : LONG_INTERVAL_MILLIS;
    }

    /**
     * Checks one instance until the trouble ends.
     *
     * @param heardMillis the last heartbeat that counts
     * @param due whether it must be listed: no such heartbeat has been overdue since the majority last listed it
     */
    private void check(BeaterModel client, long heardMillis, boolean due) {
        long nowMillis = world.loop().nowMillis();
        BeaterModel.Answered last = Objects.requireNonNull(client.lastHeartbeat());
        boolean counts = !last.node().equals(alone) || last.millis() > healAtMillis + RECONNECT_MILLIS;
        boolean inTime = nowMillis - heardMillis <= TIMEOUT_MILLIS;
        List<String> shown = majority.stream().map(id -> shown(client, id)).toList();
        boolean listed = shown.stream().allMatch(client.version()::equals);
        if (due && inTime && !listed) {
            world.objectsTo(majority + " list the live instance " + client.name() + " as " + shown + ", "
                    + (nowMillis - healAtMillis) + " ms after the end of the cut of " + alone + " " + lost);
        }
        if (nowMillis < world.plan().trouble().toMillis()) {
            long heard = counts ? last.millis() : heardMillis;
            world.loop().after(interval(nowMillis), () -> check(client, heard, inTime && listed));
        }
    }

    private String shown(BeaterModel client, NodeId id) {
        return NamingAgreement.shown(Objects.requireNonNull(world.process(id)), client.service())
                .getOrDefault(client.address(), "absent");
    }
}
