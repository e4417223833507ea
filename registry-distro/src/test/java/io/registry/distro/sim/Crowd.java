package io.registry.distro.sim;

import io.registry.distro.DistroConfig;
import io.registry.distro.model.NodeId;
import io.registry.distro.sim.engine.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Three members with the default settings, and clients that register a few megabytes of instances of a usual size. */
final class Crowd {

    /** Who registers. */
    enum Shape {
        MANY_SMALL(2_400, 3),
        FEW_LARGE(6, 1_500),
        HEARTBEATS(4_500, 1);

        private final int clients;
        private final int instances;

        Shape(int clients, int instances) {
            this.clients = clients;
            this.instances = instances;
        }
    }

    private record Client(NodeId home, Consumer<String> change) {}

    static final List<String> MEMBERS = List.of("a", "b", "c");

    private static final int INSTANCE_BYTES = 400;
    private static final int INSTANCES_PER_CALL = 50;

    private final Shape shape;
    private final SimWorld world;
    private final Scenario story;
    private final Chance chance;
    private final List<Client> clients = new ArrayList<>();
    private long neededBytes;
    private boolean changing;
    private int changes;

    Crowd(Shape shape, long seed) {
        this(shape, seed, Protocols.REAL);
    }

    Crowd(Shape shape, long seed, Protocols protocols) {
        this.shape = shape;
        this.story = Scenario.of(seed, Plan.quiet(MEMBERS.size()).withConfig(DistroConfig.defaults()), protocols);
        this.world = story.world();
        this.chance = world.chance().of("crowd");
    }

    Scenario story() {
        return story;
    }

    /** Returns about how many bytes all clients together register. */
    int bytes() {
        return shape.clients * (MessageSizes.UPDATE_BYTES + shape.instances * INSTANCE_BYTES);
    }

    /** Returns the bytes that bring each registration and change so far to each other member once. */
    long neededBytes() {
        return neededBytes * (MEMBERS.size() - 1);
    }

    long sentBytes() {
        return story.count(Anomalies.Kind.BYTES_SENT);
    }

    /** Starts all clients at random times within the next seconds. */
    void arriveWithin(int seconds) {
        for (int i = 0; i < shape.clients; i++) {
            int number = i;
            world.loop().after(chance.upTo(seconds * 1000L), () -> start(number));
        }
        neededBytes += bytes();
    }

    /** From now on, some client changes an instance so often. */
    void keepChanging(int perSecond) {
        changing = true;
        changeLater(perSecond);
    }

    void stopChanging() {
        changing = false;
    }

    private void change() {
        Client client = chance.pick(clients);
        // A call to a frozen member would time out, and its client would register everything again.
        if (story.life(client.home().value()).isReady()) {
            neededBytes += MessageSizes.UPDATE_BYTES + INSTANCE_BYTES;
            client.change().accept(text(++changes));
        }
    }

    private void changeLater(int perSecond) {
        world.loop().after(chance.millisToNext(perSecond), () -> {
            if (changing) {
                change();
                changeLater(perSecond);
            }
        });
    }

    private void start(int number) {
        NodeId home = List.copyOf(world.members()).get(number % world.members().size());
        if (shape == Shape.HEARTBEATS) {
            BeatClientModel client = world.addBeatClient("s" + number, "127.0.0.1:" + number);
            client.staysWith(home);
            client.start(text(0));
            clients.add(new Client(home, client::change));
            return;
        }
        ConnectionClientModel client = world.addConnectionClient("x" + number, INSTANCES_PER_CALL);
        client.staysWith(home);
        for (int i = 0; i < shape.instances; i++) {
            client.put("s" + i, text(0));
        }
        client.start();
        clients.add(new Client(home, text -> client.put("s" + chance.between(0, shape.instances - 1), text)));
    }

    private static String text(int number) {
        return number + "-".repeat(INSTANCE_BYTES - 10);
    }
}
