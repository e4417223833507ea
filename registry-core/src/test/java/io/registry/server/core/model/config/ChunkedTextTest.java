package io.registry.server.core.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.model.HeapBytes;
import io.registry.server.core.persistent.ConfigCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.core.persistent.StateCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkedTextTest {

    private static final ConfigKey KEY = new ConfigKey("", "G", "a");

    private final Random random = new Random(1);

    /** With one letter, every chunk fits everywhere. Chunks also end inside surrogate pairs. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "ab", "a日😀"})
    void anEditedTextIsLikeANewOne(String letters) {
        for (int size : new int[] {3, 300, 3_000, 30_000}) {
            String text = text(letters, size);
            ChunkedText chunked = new ChunkedText(text);
            for (int i = 0; i < 30; i++) {
                int from = i % 5 == 0 ? 0 : i % 5 == 1 ? text.length() : random.nextInt(text.length() + 1);
                int to = Math.min(text.length(), from + random.nextInt(1 + random.nextInt(size)));
                String next = text.substring(0, from)
                        + text(letters, random.nextInt(1 + random.nextInt(size)))
                        + text.substring(to);

                ChunkedText edited = chunked.edited(next);

                assertThat(edited.join()).isEqualTo(next);
                assertThat(edited.contentEquals(next)).isTrue();
                assertThat(edited.heapBytes()).isEqualTo(HeapBytes.text(next));
                assertThat(edited).isEqualTo(new ChunkedText(next)).hasSameHashCodeAs(new ChunkedText(next));
                assertThat(edited.equals(chunked)).isEqualTo(next.equals(text));
                assertThat(edited.chunks()).allMatch(chunk -> chunk.length() <= 16 * 1024);
                text = next;
                chunked = edited;
            }
        }
    }

    @Test
    void textsWithDifferentChunksDifferInAnyCharacter() {
        String text = text("ab", 2_000);
        ChunkedText edited = new ChunkedText(text.substring(300)).edited(text);
        assertThat(edited.chunks()).isNotEqualTo(new ChunkedText(text).chunks());

        for (int i = 0; i < text.length(); i++) {
            String other = text.substring(0, i) + "x" + text.substring(i + 1);

            assertThat(edited).isNotEqualTo(new ChunkedText(other));
            assertThat(edited.contentEquals(other)).isFalse();
        }
    }

    @Test
    void aTextCanShrinkToNothingAndGrowAgain() {
        ChunkedText empty = new ChunkedText(text("ab", 2_000)).edited("");

        assertThat(empty).isEqualTo(new ChunkedText(""));
        assertThat(empty.edited("a").join()).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void smallInsertionsLeaveNoTinyChunks(boolean append) {
        String text = "a";
        ChunkedText chunked = new ChunkedText(text);

        for (int i = 0; i < 1_000; i++) {
            text = append ? text + text("ab", 3) : text("ab", 3) + text;
            chunked = chunked.edited(text);
        }

        assertThat(chunked.chunks()).allMatch(chunk -> chunk.length() >= 256);
    }

    /** Each start of a Dubbo process changes a few characters in the definitions of its interfaces. */
    @Test
    void versionsShareWhatDidNotChangeAlsoAfterARestart() throws IOException {
        String before = text("abcdefgh", 700);
        String after = text("abcdefgh", 4_500);
        PersistentStore store = new PersistentStore();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            texts.add(before + i * i * i + after);
            ConfigEdit edit = new ConfigEdit(texts.get(i), "md5 " + i, null, "", null, "", null, null);
            store.apply(new ConfigCommand.PublishConfig(
                    KEY, edit, Precondition.ANY, new WriteContext("", "", i, i, 30, 1 << 30, HistoryRules.LEVEL_13)));
        }
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        StateCodec.write(store.state(), snapshot);

        PersistentState loaded = StateCodec.read(new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(loaded).isEqualTo(store.state());
        for (PersistentState state : List.of(store.state(), loaded)) {
            assertThat(state.history().all().skip(1).map(each -> each.entry().text()))
                    .containsExactlyElementsOf(texts.subList(0, 19));
            assertThat(state.history().bytes()).as("counted in full").isGreaterThan(20 * 5_200);
            assertThat(heldChars(state)).isLessThan(3 * 5_200);
        }
    }

    private static int heldChars(PersistentState state) {
        Set<String> held = Collections.newSetFromMap(new IdentityHashMap<>());
        Stream.concat(
                        state.configuration().values().stream(),
                        state.history().all().map(ConfigVersion::entry))
                .forEach(entry -> held.addAll(entry.content().chunks()));
        return held.stream().mapToInt(String::length).sum();
    }

    private String text(String letters, int length) {
        StringBuilder text = new StringBuilder(length);
        random.ints(length, 0, letters.length()).forEach(letter -> text.append(letters.charAt(letter)));
        return text.toString();
    }
}
