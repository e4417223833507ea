package io.registry.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A process that runs a share of an estate's applications, since the limit of open files holds per process. */
final class Worker implements AutoCloseable {

    private final ChildJvm child;

    Worker(Duration timeout) {
        this.child = new ChildJvm(Worker.class, timeout);
    }

    public static void main(String[] args) throws IOException {
        ChildJvm.serve(new Share()::handle);
        System.exit(0);
    }

    /** Waits until the process has started, and has called the server once. */
    void prepare(Server server, String prefix, Estate.Shape shape) {
        String members = server.members().stream().map(server::authorityOf).collect(Collectors.joining(","));
        child.ask(words(
                "prepare",
                members,
                server.clients().encode(),
                prefix,
                shape.apps(),
                shape.services(),
                shape.follows(),
                shape.instances()));
    }

    CompletableFuture<?> start(int app) {
        return child.send("start " + app);
    }

    CompletableFuture<?> deregister(int app) {
        return child.send("deregister " + app);
    }

    void expect(Fingerprint[] lists) {
        child.ask("expect "
                + words(Stream.of(lists)
                        .map(list -> list.count() + " " + list.sum())
                        .toArray()));
    }

    Optional<String> problem() {
        return Optional.of(child.ask("problem")).filter(problem -> !problem.isEmpty());
    }

    Traffic traffic() {
        long[] counts = Stream.of(child.ask("traffic").split(" ", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        return new Traffic(counts[0], counts[1], counts[2], counts[3]);
    }

    @Override
    public void close() {
        child.close();
    }

    private static String words(Object... values) {
        return Stream.of(values).map(String::valueOf).collect(Collectors.joining(" "));
    }

    /** The side in the child. */
    private static final class Share {

        private @Nullable Estate prepared;

        CompletableFuture<String> handle(List<String> request) {
            if (request.get(0).equals("prepare")) {
                return prepare(request).thenApply(done -> "");
            }
            Estate estate = Objects.requireNonNull(prepared);
            return switch (request.get(0)) {
                case "start" -> estate.start(number(request, 1)).thenApply(done -> "");
                case "deregister" -> estate.deregister(number(request, 1)).thenApply(done -> "");
                case "expect" -> {
                    Fingerprint[] lists = new Fingerprint[request.size() / 2];
                    Arrays.setAll(
                            lists,
                            i -> new Fingerprint(number(request, 2 * i + 1), Long.parseLong(request.get(2 * i + 2))));
                    estate.expect(lists);
                    yield CompletableFuture.completedFuture("");
                }
                case "problem" ->
                    CompletableFuture.completedFuture(estate.problem().orElse(""));
                case "traffic" -> {
                    Traffic sum = estate.traffic();
                    yield CompletableFuture.completedFuture(
                            words(sum.pushes(), sum.pushedBytes(), sum.toClients(), sum.fromClients()));
                }
                default -> throw new IllegalArgumentException("unknown request: " + request.get(0));
            };
        }

        private CompletableFuture<?> prepare(List<String> request) {
            // The parent has checked the addresses, and does all the waiting and reporting.
            Server server =
                    Server.parse("server=" + request.get(1), true).calledWith(ClientSettings.decode(request.get(2)));
            Target target = new Target(
                    server,
                    new ServerProcesses(List.of(), note -> {}),
                    request.get(3),
                    new Network(),
                    Duration.ZERO,
                    new Table(List.of()),
                    line -> {});
            Estate.Shape shape = new Estate.Shape(
                    number(request, 4), number(request, 5), number(request, 6), number(request, 7), false);
            Clients clients = new Clients(target, "naming");
            prepared = new Estate(target.prefix(), shape, clients);
            return clients.connect(0, push -> {}).thenAccept(Connection::close);
        }

        private static int number(List<String> request, int index) {
            return Integer.parseInt(request.get(index));
        }
    }
}
