package io.registry.server.core.persistent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.codec.DecodeException;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.naming.Drain;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("storage")
class StateCodecTest {

    private static final int COMMANDS = 5_000;

    @Test
    void aStateIsReadAsItWasWritten() throws IOException {
        PersistentState state = applied(1, COMMANDS).state();

        PersistentState read = StateCodec.read(new ByteArrayInputStream(bytes(state)));

        assertThat(state.services()).hasSizeGreaterThan(100);
        assertThat(state.namespaces()).isNotEmpty();
        assertThat(state.switches()).isNotEmpty();
        assertThat(state.drains()).isNotEmpty();
        assertThat(state.accounts().users()).isNotEmpty();
        assertThat(state.accounts().permissions()).isNotEmpty();
        assertThat(state.accounts().keys()).isNotEmpty();
        assertThat(read).isEqualTo(state);
        assertThat(bytes(read)).isEqualTo(bytes(state));
    }

    @Test
    void emptyStateRoundTrips() throws IOException {
        assertThat(StateCodec.read(new ByteArrayInputStream(bytes(PersistentState.EMPTY))))
                .isEqualTo(PersistentState.EMPTY);
    }

    /** Twice, so that what differs between any two processes would be seen. */
    @Test
    @Tag("long")
    void theSameCommandsGiveTheSameBytesInAFreshProcess() throws IOException, InterruptedException {
        String here = HexFormat.of().formatHex(bytes(applied(7, COMMANDS).state()));

        assertThat(inFreshProcess(7)).isEqualTo(here);
        assertThat(inFreshProcess(7)).isEqualTo(here);
        assertThat(inFreshProcess(8)).isNotEqualTo(here);
    }

    @Test
    void aRestoredStoreReportsItsChanges() {
        PersistentStore store = applied(1, 500);
        PersistentState before = store.state();
        PersistentState other = applied(2, 500).state();

        var changes = store.restore(other);

        assertThat(store.state()).isEqualTo(other);
        assertThat(changes.stream().filter(change -> !change.configs().isEmpty()))
                .isNotEmpty()
                .allSatisfy(change -> {
                    ConfigChange config = change.configs().get(0);
                    assertThat(config.after())
                            .isEqualTo(other.texts(config.key()))
                            .isNotEqualTo(before.texts(config.key()));
                });
        assertThat(other.drains()).isNotEqualTo(before.drains());
        assertThat(changes).startsWith(PersistentChange.ELSEWHERE);
        assertThat(changes.stream().skip(1).filter(change -> change.configs().isEmpty()))
                .isNotEmpty()
                .allSatisfy(change -> {
                    PersistentState.Service after = change.after();
                    assertThat(after == null ? PersistentState.Service.EMPTY : after)
                            .isEqualTo(other.service(Objects.requireNonNull(change.service())))
                            .isNotEqualTo(before.service(Objects.requireNonNull(change.service())));
                });
        assertThat(store.restore(other)).isEmpty();
    }

    @Test
    void everyFlippedBitIsFound() {
        byte[] whole = bytes(applied(3, 20).state());
        for (int at = 0; at < whole.length; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= (byte) (1 << (at % 8));

            assertThatThrownBy(() -> StateCodec.read(new ByteArrayInputStream(damaged)))
                    .as("byte %s of %s", at, whole.length)
                    .isInstanceOfAny(IOException.class, DecodeException.class);
        }
    }

    @Test
    void everyLossOfTheEndIsFound() {
        byte[] whole = bytes(applied(3, 20).state());
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);

            assertThatThrownBy(() -> StateCodec.read(new ByteArrayInputStream(cut)))
                    .as("%s of %s bytes", length, whole.length)
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aNewerVersionIsRefused() {
        byte[] whole = bytes(PersistentState.EMPTY);
        whole[7] = StateCodec.VERSION + 1;

        assertThatThrownBy(() -> StateCodec.read(new ByteArrayInputStream(whole)))
                .isInstanceOf(DecodeException.class)
                .hasMessage("version of a snapshot: 2 (expected: 1..1; a newer server has written it)");
    }

    private static String inFreshProcess(long seed) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        StateCodecTest.class.getName(),
                        Long.toString(seed))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        assertThat(process.waitFor()).isZero();
        return output;
    }

    /** What runs in the fresh process. */
    public static void main(String[] args) throws IOException {
        PrintStream result = System.out;
        // Libraries log to the standard output.
        System.setOut(System.err);
        byte[] bytes = bytes(applied(Long.parseLong(args[0]), COMMANDS).state());
        result.write(HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII));
        result.flush();
    }

    private static PersistentStore applied(long seed, int commands) {
        RandomCommands random = new RandomCommands(seed);
        PersistentStore store = new PersistentStore();
        for (int i = 0; i < commands; i++) {
            store.apply(random.next());
        }
        // Random drains hardly ever outlast the random expiries.
        store.apply(new TrafficCommand.PutDrain(new Drain("d" + seed, List.of(new Drain.Address("a", 1)), 2)));
        // A random role hardly ever has both users and permissions.
        store.apply(new AccountCommand.PutUser("alice", "hash", null));
        store.apply(new AccountCommand.BindRole("reader", "alice"));
        store.apply(new AccountCommand.Grant(new Permission("reader", "dev:*:*", "r")));
        return store;
    }

    private static byte[] bytes(PersistentState state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            StateCodec.write(state, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
