package io.registry.distro.sim.engine;

import io.registry.distro.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Brings what nodes send each other, or not: each link, of one node to one other, has its own weather, can be cut, and
 * can be clogged, so that everything arrives late and at once. A link, and a node for all links that lead to it, can have
 * a limited speed. Messages then queue, in the order in which they were sent.
 *
 * <p>Messages in flight still arrive after their sender stops.
 */
public final class SimNetwork {

    /** The speed of links and nodes unless it is set. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private final SimLoop loop;
    private final Chance chance;
    private final Map<Link, LinkState> links = new LinkedHashMap<>();
    private final Map<NodeId, Bottleneck> intakes = new LinkedHashMap<>();
    private Map<NodeId, Integer> sides = new LinkedHashMap<>();
    private Weather usual = Weather.FINE;
    private long sent;

    private record Link(NodeId from, NodeId to) {}

    private static final class LinkState {
        private final Bottleneck wire = new Bottleneck();
        private Weather weather;
        private boolean cut;
        private long cloggedUntilMillis;

        LinkState(Weather weather) {
            this.weather = weather;
        }
    }

    /** Lets messages through one after the other. */
    private static final class Bottleneck {
        private int bytesPerSecond = UNLIMITED;
        private double freeMillis;

        /** Returns when a message that comes at the given time is through. */
        long pass(long atMillis, int bytes) {
            freeMillis = Math.max(freeMillis, (double) atMillis) + 1000.0 * bytes / bytesPerSecond;
            return (long) Math.ceil(freeMillis);
        }
    }

    /** Makes a network in fine weather. */
    public SimNetwork(SimLoop loop, Chance chance) {
        this.loop = loop;
        this.chance = chance;
    }

    /** Sends something so small and urgent that no limit of speed holds it up. */
    public void send(NodeId from, NodeId to, Runnable arrival) {
        send(from, to, 0, arrival);
    }

    /** Sends something of a size. */
    public void send(NodeId from, NodeId to, int bytes, Runnable arrival) {
        sent++;
        LinkState link = link(from, to);
        if (!isOpen(from, to) || chance.odds(link.weather.loss())) {
            return;
        }
        carry(link, to, bytes, arrival);
        if (chance.odds(link.weather.duplication())) {
            carry(link, to, bytes, arrival);
        }
    }

    private void carry(LinkState link, NodeId to, int bytes, Runnable arrival) {
        Bottleneck intake = intake(to);
        long delayMillis = delay(link);
        if (bytes == 0 || (link.wire.bytesPerSecond == UNLIMITED && intake.bytesPerSecond == UNLIMITED)) {
            loop.after(delayMillis, arrival);
            return;
        }
        long nowMillis = loop.nowMillis();
        loop.after(link.wire.pass(nowMillis + delayMillis, bytes) - nowMillis, () -> {
            long thereMillis = loop.nowMillis();
            loop.after(intake.pass(thereMillis, bytes) - thereMillis, arrival);
        });
    }

    /** Sets the speed of a link in one direction. */
    public void speed(NodeId from, NodeId to, int bytesPerSecond) {
        link(from, to).wire.bytesPerSecond = bytesPerSecond;
    }

    /** Sets how fast a node takes in what all others send it. */
    public void speed(NodeId node, int bytesPerSecond) {
        intake(node).bytesPerSecond = bytesPerSecond;
    }

    /** Returns whether what one node sends can reach another now. */
    public boolean isOpen(NodeId from, NodeId to) {
        return !link(from, to).cut && sideOf(from) == sideOf(to);
    }

    /** Returns on which side of the partition a node is; 0 where there is none. */
    public int sideOf(NodeId node) {
        return sides.getOrDefault(node, 0);
    }

    /** Returns the sides there are, ascending. */
    public List<Integer> sides() {
        Set<Integer> all = new TreeSet<>(sides.values());
        return all.isEmpty() ? List.of(0) : new ArrayList<>(all);
    }

    /** Divides the nodes: those of different sides do not reach each other. A node without a side is on side 0. */
    public void partition(Map<NodeId, Integer> sideOfNode) {
        sides = new LinkedHashMap<>(sideOfNode);
    }

    /** Cuts a link in one direction. */
    public void cut(NodeId from, NodeId to) {
        link(from, to).cut = true;
    }

    /** Mends a link that was cut. */
    public void mend(NodeId from, NodeId to) {
        link(from, to).cut = false;
    }

    /** Holds back what is sent on a link from now on, and lets it all arrive when the time is over. */
    public void clog(NodeId from, NodeId to, long millis) {
        LinkState link = link(from, to);
        link.cloggedUntilMillis = Math.max(link.cloggedUntilMillis, loop.nowMillis() + millis);
    }

    /** Sets the weather of all links. */
    public void weather(Weather weather) {
        usual = weather;
        links.values().forEach(link -> link.weather = weather);
    }

    /** Sets the weather of one link. */
    public void weather(NodeId from, NodeId to, Weather weather) {
        link(from, to).weather = weather;
    }

    /** Makes the network whole, in fine weather. What was held back arrives soon. */
    public void heal() {
        sides = new LinkedHashMap<>();
        weather(Weather.FINE);
        for (LinkState link : links.values()) {
            link.cut = false;
            link.cloggedUntilMillis = 0;
            link.wire.bytesPerSecond = UNLIMITED;
        }
        intakes.clear();
    }

    /** Returns how much was sent. */
    public long sent() {
        return sent;
    }

    private Bottleneck intake(NodeId node) {
        return intakes.computeIfAbsent(node, any -> new Bottleneck());
    }

    private LinkState link(NodeId from, NodeId to) {
        return links.computeIfAbsent(new Link(from, to), link -> new LinkState(usual));
    }

    /** Most are quick: the share is cubed, so half of the messages take less than an eighth of the longest delay. */
    private long delay(LinkState link) {
        double share = chance.share();
        long delay = 1 + Math.round(share * share * share * link.weather.delayMillisMax());
        return Math.max(delay, link.cloggedUntilMillis - loop.nowMillis() + chance.upTo(20));
    }
}
