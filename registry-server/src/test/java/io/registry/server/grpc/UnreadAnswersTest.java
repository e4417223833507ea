package io.registry.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.proto.codec.Pushes;
import io.registry.proto.envelope.Envelope;
import io.registry.proto.envelope.Methods;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.server.core.CoreFixture;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.persistent.NamingCommand;
import io.registry.server.diagnostics.HeldBack;
import io.registry.server.net.ip.IpNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client asks for a long list again and again, and reads no answer. */
@Tag("limits")
@Tag("slow")
class UnreadAnswersTest {

    /** One megabyte each. */
    private static final int CALLS = 200;

    private final CoreFixture core = new CoreFixture();
    private final SdkServer server = server();
    private ManagedChannel channel;

    private SdkServer server() {
        Readiness readiness = new Readiness(() -> null);
        readiness.enter(Readiness.Phase.UP);
        Authorizer authorizer = GrpcFixture.authorizer(core);
        GrpcConfig defaults = GrpcConfig.defaults("127.0.0.1", 0);
        return SdkServer.over(
                new GrpcConfig(
                        defaults.address(),
                        0,
                        defaults.transport(),
                        defaults.limits(),
                        new GrpcConfig.Unfinished(32 << 20, 64 << 20, 8 << 20, 8 << 20, 32 << 20),
                        defaults.idle()),
                IpNetworks.of(List.of()),
                null,
                readiness,
                core.operators.connections(),
                authorizer,
                GrpcFixture.namingCalls(core),
                GrpcFixture.configCalls(core, authorizer),
                new GrpcCounters(),
                new HeldBack("here", core.time),
                new Pushes("127.0.0.1", "node", 1),
                new ConnectionIds(0),
                core.loop,
                core.time::wallMillis,
                System::nanoTime);
    }

    @BeforeEach
    void start() throws IOException {
        ServiceKey large = CoreFixture.service("large");
        Map<String, String> metadata = Map.of("pad", "x".repeat(900));
        for (int i = 0; i < 1_000; i++) {
            Instance instance = new Instance("", "10.0.0." + i, 80, 1, true, true, false, "DEFAULT", metadata);
            core.services.changed(core.store
                    .apply(new NamingCommand.PutInstance(large, instance))
                    .change());
        }
        server.start();
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()))
                .usePlaintext()
                // Compressed, these lists would be too small to wait.
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                .flowControlWindow(65_535)
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.stop(Duration.ZERO);
    }

    /** The first message of a call, which is not read before it is asked for. */
    private static final class Answer extends ClientCall.Listener<Envelope> {

        private final ClientCall<OutboundEnvelope, Envelope> call;
        private final CompletableFuture<String> text = new CompletableFuture<>();

        Answer(ClientCall<OutboundEnvelope, Envelope> call, String type, String body) {
            this.call = call;
            call.start(this, new Metadata());
            call.sendMessage(
                    OutboundEnvelope.request(type, Map.of(), "127.0.0.1", body.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        public void onMessage(Envelope message) {
            text.complete(new String(message.array(), message.offset(), message.length(), StandardCharsets.UTF_8));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            text.completeExceptionally(new IOException("ended without a message: " + status));
        }

        String read() throws Exception {
            call.request(2);
            return text.get(60, TimeUnit.SECONDS);
        }
    }

    private Answer ask(String service) {
        Answer answer = new Answer(
                channel.newCall(Methods.CLIENT_UNARY, CallOptions.DEFAULT),
                "ServiceQueryRequest",
                "{\"namespace\":\"public\",\"groupName\":\"DEFAULT_GROUP\",\"serviceName\":\"" + service + "\"}");
        answer.call.halfClose();
        return answer;
    }

    private void setUpConnection() throws Exception {
        new Answer(
                        channel.newCall(Methods.CLIENT_STREAM, CallOptions.DEFAULT),
                        "ConnectionSetupRequest",
                        GrpcFixture.SETUP)
                .read();
    }

    @Test
    void answersOfDifferentRevisionsWaitOnlyWithinTheBudget() throws Exception {
        setUpConnection();

        List<Answer> answers = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            Instance instance = new Instance("", "10.0.1." + i, 80, 1, true, true, false, "DEFAULT", Map.of());
            core.services.changed(core.store
                    .apply(new NamingCommand.PutInstance(CoreFixture.service("large"), instance))
                    .change());
            answers.add(ask("large"));
            assertThat(ask("small").read()).contains("\"hosts\":[]");
        }

        assertThat(answers.get(11).read()).contains("too many large responses wait");
        for (int i = 0; i < 8; i++) {
            assertThat(answers.get(i).read()).contains("\"10.0.1." + i + "\"");
        }
        answers.forEach(answer -> answer.call.cancel("not wanted any more", null));
        assertThat(ask("large").read()).contains("\"10.0.1.11\"");
    }

    @Test
    void longAnswersWaitWhereTheyShareTheirBytesAndShortOnesPass() throws Exception {
        setUpConnection();
        long before = PlatformDependent.usedDirectMemory();

        List<Answer> answers = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            answers.add(ask("large"));
        }
        // It comes behind all of them, so they are answered when it is.
        assertThat(ask("small").read()).contains("\"hosts\":[]");
        long megabytes = (PlatformDependent.usedDirectMemory() - before) >> 20;

        assertThat(megabytes).isLessThan(40);
        answers.get(0).call.cancel("not wanted any more", null);
        answers.get(CALLS - 1).call.cancel("not wanted any more", null);
        for (Answer answer : answers.subList(1, CALLS - 1)) {
            assertThat(answer.read()).contains("\"10.0.0.999\"");
        }
        assertThat(ask("large").read()).contains("\"10.0.0.999\"");
    }
}
