package io.registry.client.outlier;

import io.registry.api.select.Outliers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * A consumer and its providers on a virtual clock. With an odd seed the consumer always draws, as plain Java does. With an
 * even one, equal weights take turns while all are well, as in the starter and in gRPC.
 */
final class Traffic implements OutlierDetector.Listener {

    enum End {
        SUCCESS,
        FAILURE,
        CANCELLED,
        NEVER
    }

    record Answer(double millis, End end) {

        boolean isBad() {
            return end == End.FAILURE || end == End.NEVER || millis > 1000;
        }
    }

    static final class Server {
        final String address;
        double weight;

        /** Gets the number of the call among all of the consumer's. */
        LongFunction<Answer> answer;

        Server(String address, double weight, LongFunction<Answer> answer) {
            this.address = address;
            this.weight = weight;
            this.answer = answer;
        }
    }

    record Made(Server server, Answer answer) {}

    record Calls(List<Made> all) {

        double percent(Predicate<Made> which) {
            return 100.0 * all.stream().filter(which).count() / all.size();
        }

        double percentBad() {
            return percent(call -> call.answer().isBad());
        }

        double percentTo(Server server) {
            return percent(call -> call.server().equals(server));
        }
    }

    private record Ending(long at, long number, Outliers.Call call, End end) {}

    final SplittableRandom random;
    final List<Server> servers = new ArrayList<>();
    final List<String> setAside = new ArrayList<>();
    final List<String> takenBack = new ArrayList<>();
    final OutlierDetector outliers;

    private final boolean takesTurns;
    private final PriorityQueue<Ending> endings =
            new PriorityQueue<>(Comparator.comparingLong(Ending::at).thenComparingLong(Ending::number));
    private long now;
    private long calls;
    private int added;

    Traffic(int seed, double... weights) {
        random = new SplittableRandom(seed);
        takesTurns = seed % 2 == 0;
        now = random.nextLong() / 2;
        outliers = new OutlierDetector(() -> now, random::nextDouble, this);
        for (double weight : weights) {
            add(weight);
        }
    }

    Server add(double weight) {
        Server server = new Server("10.0.0.1:" + ++added, weight, call -> after(10));
        servers.add(server);
        return server;
    }

    Server first() {
        return servers.get(0);
    }

    void onAll(LongFunction<Answer> answer) {
        servers.forEach(server -> server.answer = answer);
    }

    /** Returns a success after about that time. */
    Answer after(double millis) {
        return new Answer(millis * random.nextDouble(0.7, 1.3), End.SUCCESS);
    }

    Answer failingAt(double rate) {
        return random.nextDouble() < rate ? new Answer(5, End.FAILURE) : after(10);
    }

    double seconds() {
        return now / 1e9;
    }

    /** Lets time pass in which the consumer does nothing, not even read its responses. */
    void pause(double seconds) {
        now += (long) (seconds * 1e9);
    }

    Calls run(double seconds, double callsPerSecond) {
        List<Made> made = new ArrayList<>();
        for (long i = Math.round(seconds * callsPerSecond); i > 0; i--) {
            advance(now + (long) (1e9 / callsPerSecond));
            Server server = choose();
            Answer answer = server.answer.apply(++calls);
            Outliers.Call call = outliers.begin(server.address);
            if (answer.end() != End.NEVER) {
                endings.add(new Ending(now + (long) (answer.millis() * 1e6), calls, call, answer.end()));
            }
            made.add(new Made(server, answer));
        }
        return new Calls(made);
    }

    private void advance(long until) {
        while (!endings.isEmpty() && endings.element().at() <= until) {
            Ending ending = endings.remove();
            now = Math.max(now, ending.at());
            switch (ending.end()) {
                case SUCCESS -> ending.call().succeeded();
                case FAILURE -> ending.call().failed("status 500");
                default -> ending.call().close();
            }
        }
        now = until;
    }

    private Server choose() {
        if (takesTurns && outliers.allWell() && servers.stream().allMatch(each -> each.weight == first().weight)) {
            return servers.get((int) (calls % servers.size()));
        }
        return outliers.choose(servers, this::draw, server -> server.address, server -> server.weight);
    }

    private Server draw() {
        double sum = 0;
        for (Server server : servers) {
            sum += server.weight;
        }
        double rest = random.nextDouble(sum);
        int at = servers.size() - 1;
        while (at > 0 && rest >= servers.get(at).weight) {
            rest -= servers.get(at--).weight;
        }
        return servers.get(at);
    }

    @Override
    public void setAside(String address, String cause) {
        setAside.add(address);
    }

    @Override
    public void takenBack(String address, String reason) {
        takenBack.add(address);
    }
}
