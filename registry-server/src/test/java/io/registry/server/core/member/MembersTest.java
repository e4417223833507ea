package io.registry.server.core.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.distro.model.NodeId;
import io.registry.server.codec.DecodeException;
import io.registry.server.console.ClusterCalls;
import io.registry.server.core.member.PeerCallException.Reason;
import io.registry.server.http.PeerJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MembersTest {

    record Query(String name) {}

    record Greeting(String text) {}

    private static final PeerCall<Query, Greeting> GREET = PeerCall.json("greet", Query.class, Greeting.class);
    private static final Query ANN = new Query("Ann");
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");

    private final Set<NodeId> down = new HashSet<>();
    private final Map<NodeId, PeerCallException> failing = new HashMap<>();
    private final List<PeerCommand> sent = new ArrayList<>();
    private Executor workers = Runnable::run;

    private final Members first = members(N1);
    private final Members second = members(N2);
    private final Members third = members(N3);

    @Test
    void eachMemberGivesAValueOrAFailure() {
        first.handle(GREET, query -> new Greeting("Hello " + query.name()));
        second.handle(GREET, query -> new Greeting("Hi " + query.name()));
        third.handle(GREET, query -> {
            throw new RegistryException(ErrorCode.NOT_FOUND, "no " + query.name());
        });

        List<MemberResult<Greeting>> results = first.askAll(GREET, ANN).join();

        assertThat(results).extracting(result -> result.member().id()).containsExactly(N1, N2, N3);
        assertThat(results)
                .extracting(MemberResult::value)
                .containsExactly(new Greeting("Hello Ann"), new Greeting("Hi Ann"), null);
        assertThat(results).extracting(MemberResult::problem).containsExactly("", "", "no Ann");
        assertRefused(results.get(2), ErrorCode.NOT_FOUND);
        assertThat(sent).hasSize(2).containsOnly(new PeerCommand.Invoke("greet", "{\"name\":\"Ann\"}"));
    }

    @ParameterizedTest
    @EnumSource(Reason.class)
    void aFailureShowsHowFarTheCallGot(Reason reason) {
        failing.put(N2, new PeerCallException(reason, "lost"));

        assertFailed(greetSecond(), reason);
    }

    @Test
    void aMemberThatIsDownIsSentOnlyNumberedCommands() {
        second.handleAsync(PeerCall.PROBLEMS, query -> CompletableFuture.completedFuture(List.of()));
        down.add(N2);

        assertFailed(greetSecond(), Reason.UNREACHED);
        assertThat(sent).isEmpty();
        assertThat(first.ask(N2, PeerCall.PROBLEMS, new PeerCommand.Problems())).isCompletedWithValue(List.of());
    }

    @Test
    void aMemberWithoutTheHandlerDoesNotKnowTheCall() {
        assertRefused(greetSecond(), ErrorCode.UNSUPPORTED);
    }

    @Test
    void aHandlerThatThrowsFailsOnlyItsCall() {
        first.handle(GREET, query -> {
            throw new IllegalStateException("broken");
        });
        second.handle(GREET, query -> new Greeting("Hi"));

        List<MemberResult<Greeting>> results = first.askAll(GREET, ANN).join();

        assertFailed(results.get(0), Reason.REFUSED);
        assertThat(results.get(0).problem()).isEqualTo("broken");
        assertThat(results.get(1).value()).isEqualTo(new Greeting("Hi"));
    }

    @Test
    void aReplyOfAnotherShapeIsAFailure() {
        second.handle(PeerCall.json("greet", Query.class, int[].class), query -> new int[] {1});

        assertThat(greetSecond().problem()).startsWith("reply: Greeting: ");
    }

    @Test
    void aLazyReplyIsDecodedOnlyOnDemand() {
        second.handle(PeerCall.json("greet", Query.class, int[].class), query -> new int[] {1});

        Supplier<Greeting> reply =
                first.askLazily(N2, GREET, ANN, Members.DEADLINE).join();

        assertThatThrownBy(reply::get).isInstanceOf(DecodeException.class);
    }

    @Test
    void busyWorkersRefuseScansButDelayNoOtherCall() {
        second.handle(GREET, query -> new Greeting("Hi"));
        second.handleAsync(PeerCall.PROBLEMS, query -> CompletableFuture.completedFuture(List.of()));
        workers = task -> {
            throw new RejectedExecutionException();
        };

        assertRefused(greetSecond(), ErrorCode.OVERLOADED);
        assertThat(first.ask(N2, PeerCall.PROBLEMS, new PeerCommand.Problems())).isCompletedWithValue(List.of());
    }

    @Test
    void busyWorkersRefuseNoUrgentRequest() {
        second.handle(GREET, query -> new Greeting("Hi"), query -> query.name().equals("Bob"));
        workers = task -> {
            throw new RejectedExecutionException();
        };

        assertRefused(greetSecond(), ErrorCode.OVERLOADED);
        assertThat(first.ask(N2, GREET, new Query("Bob"))).isCompletedWithValue(new Greeting("Hi"));
    }

    @Test
    void aMissingOrSecondHandlerIsNoticed() {
        first.handle(GREET, query -> new Greeting("Hi"));

        assertThatThrownBy(first::checkHandlers).hasMessageStartingWith("no handler for");
        assertThatThrownBy(() -> first.handle(GREET, query -> new Greeting("Hello")))
                .hasMessage("a second handler for greet");
    }

    @Test
    void theBlockingFormKeepsItsReleasedJson() {
        Function<Query, ClusterCalls.Results<Greeting>> greet = new ClusterCalls(first, "here")
                .define("greet", Query.class, Greeting.class, query -> new Greeting("Hello"));
        var unused = new ClusterCalls(second, "there")
                .define("greet", Query.class, Greeting.class, query -> new Greeting("Hi"));

        byte[] reply = send(N2, PeerCommandCodec.encode(new PeerCommand.Invoke("greet", "{}")), Members.DEADLINE)
                .join();

        assertThat(PeerCommandCodec.<String>textReply(text -> text, text -> text)
                        .decode(reply))
                .matches("\\{\"result\":\\{\"text\":\"Hi\"},\"cpuNanos\":\\d+}");
        assertThat(greet.apply(ANN))
                .isEqualTo(new ClusterCalls.Results<>(
                        Map.of("n1:8848", new Greeting("Hello"), "n2:8848", new Greeting("Hi")), List.of("n3:8848")));
    }

    private MemberResult<Greeting> greetSecond() {
        return MemberResult.of(member(N2), first.ask(N2, GREET, ANN)).join();
    }

    private static void assertRefused(MemberResult<?> result, ErrorCode code) {
        assertThat(result.failure())
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private static void assertFailed(MemberResult<?> result, Reason reason) {
        assertThat(result.failure())
                .isInstanceOfSatisfying(
                        PeerCallException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private Members members(NodeId self) {
        return new Members(
                new Three(self),
                this::send,
                member -> CompletableFuture.completedFuture(down.contains(member)),
                new PeerJson(),
                task -> workers.execute(task),
                Runnable::run);
    }

    private CompletableFuture<byte[]> send(NodeId peer, byte[] command, Duration deadline) {
        assertThat(deadline).isEqualTo(Members.DEADLINE);
        sent.add(PeerCommandCodec.command(command));
        PeerCallException failure = failing.get(peer);
        return failure == null
                ? (peer.equals(N2) ? second : third).answer(N1, command).toCompletableFuture()
                : CompletableFuture.failedFuture(failure);
    }

    private static ClusterMember member(NodeId id) {
        return new ClusterMember(id, id + ":8848", id + ":9849", id + ":7848");
    }

    private record Three(NodeId self) implements Membership {

        @Override
        public List<ClusterMember> members() {
            return Stream.of(N1, N2, N3).map(MembersTest::member).toList();
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.empty();
        }

        @Override
        public void listen(Listener listener) {}
    }
}
