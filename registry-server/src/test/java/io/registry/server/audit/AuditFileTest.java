package io.registry.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments on a real disk: what is cut off, damaged, or rolled away. */
class AuditFileTest {

    private static final int SIZE = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void truncatedLastEntryIsDroppedAndAppendsContinue() throws IOException {
        append(entries("a", 3));
        Path segment = only();
        byte[] whole = Files.readAllBytes(segment);
        int last = whole.length / 3;

        for (int cut = 1; cut <= last; cut++) {
            Files.write(segment, Arrays.copyOf(whole, whole.length - cut));

            append(entries("b", 1));

            assertThat(causes(all())).as("%s bytes are missing", cut).containsExactly("b", "a", "a");
            assertThat(all()).extracting(AuditEntry::number).containsExactly(3L, 2L, 1L);
            Files.write(segment, whole);
        }
    }

    @Test
    void segmentsAreFoundInALocaleWithOtherDigits() throws IOException {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
        try {
            append(entries("a", 1));
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }

        assertThat(causes(all())).containsExactly("a");
    }

    @Test
    void corruptionLosesOnlyTheRestOfItsBlock() throws IOException {
        append(entries("c", 6_000));
        int before = all().size();
        // Of this size, a segment has one block.
        Path segment = segments().get(1);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(AuditFile.BLOCK / 2);
            file.write(new byte[100]);
        }

        List<AuditEntry> left = all();

        assertThat(before).isEqualTo(6_000);
        assertThat(left.size()).isBetween(before - 1_500, before - 500);
        assertThat(left.get(0).number()).isEqualTo(6_000);
        assertThat(left.get(left.size() - 1).number()).isEqualTo(1);
    }

    @Test
    void theOldestGoesWhereThereIsNoRoomAndNumbersGoOn() throws IOException {
        for (int i = 0; i < 100; i++) {
            append(entries("d", 500));
            long bytes = 0;
            for (Path segment : segments()) {
                bytes += Files.size(segment);
            }
            assertThat(bytes).isLessThanOrEqualTo(SIZE);
        }

        List<AuditEntry> left = all();

        assertThat(left.size()).isBetween(5_000, 49_000);
        assertThat(left)
                .extracting(AuditEntry::number)
                .containsExactlyElementsOf(LongStream.iterate(50_000, number -> number - 1)
                        .limit(left.size())
                        .boxed()
                        .toList());
    }

    @Test
    void aSizeThatWasMadeSmallerHoldsFromTheStart() throws IOException {
        append(entries("s", 20_000));

        AuditFile file = AuditFile.open(directory, SIZE / 4);
        file.append(entries("t", 1));
        file.close();

        long bytes = 0;
        for (Path segment : segments()) {
            bytes += Files.size(segment);
        }
        assertThat(bytes).isBetween((long) AuditFile.BLOCK, SIZE / 4L);
        assertThat(all().get(0).number()).isEqualTo(20_001);
    }

    @Test
    void staleBytesAfterTheEndAreIgnored() throws IOException {
        append(entries("a", 2));
        Path segment = only();
        byte[] first = Files.readAllBytes(segment);
        byte[] left = Arrays.copyOfRange(first, first.length / 2, first.length);
        append(entries("b", 1));
        Files.write(segment, left, StandardOpenOption.APPEND);

        append(entries("c", 1));

        assertThat(causes(all())).containsExactly("c", "b", "a", "a");
        assertThat(all()).extracting(AuditEntry::number).containsExactly(4L, 3L, 2L, 1L);
    }

    @Test
    void aDirectoryThatIsDeletedComesBackWithTheNextSegment() throws IOException {
        OpenSegments.assumeDeletable(directory);
        Path flight = directory.resolve("flight");
        AuditFile file = AuditFile.open(flight, SIZE);
        file.append(entries("d", 100));
        for (AuditFile.Segment segment : file.segments()) {
            Files.delete(segment.path());
        }
        Files.delete(flight);

        for (int i = 0; i < 10; i++) {
            file.append(entries("e", 500));
        }

        assertThat(AuditSearch.of(query(Long.MAX_VALUE, 10), file.segments()).entries())
                .extracting(AuditEntry::number)
                .startsWith(5_100L);
        file.close();
    }

    @Test
    void foreignFileIsLeftUntouched() throws IOException {
        Files.writeString(directory.resolve("notes.txt"), "mine");
        append(entries("e", 1));

        assertThat(directory.resolve("notes.txt")).hasContent("mine");
        assertThat(causes(all())).containsExactly("e");
    }

    @Test
    void aSegmentOfZerosIsBegunAnew() throws IOException {
        append(entries("f", 1));
        Files.write(only(), new byte[3 * AuditFile.BLOCK]);

        append(entries("g", 1));

        assertThat(causes(all())).containsExactly("g");
    }

    @Test
    void pagesFollowEachOtherWithoutGapOrRepetition() throws IOException {
        append(entries("h", 2_345));
        List<AuditEntry> found = new ArrayList<>();
        AuditFile file = AuditFile.open(directory, SIZE);
        long before = Long.MAX_VALUE;
        int pages = 0;

        while (before > 0) {
            AuditPage page = AuditSearch.of(query(before, 100), file.segments());
            found.addAll(page.entries());
            before = page.next();
            pages++;
        }
        file.close();

        assertThat(pages).isEqualTo(24);
        assertThat(found).isEqualTo(all());
    }

    @Test
    void aUsersEntriesAreFoundAmongBlocksThatLackThem() throws IOException {
        for (String user : List.of("运维", "运维2", "运维")) {
            append(List.of(new AuditEntry(
                    0, 1, AuditEntry.Kind.OPERATED, "", "", "", "", 0, "", "", "", "", "", "", user, "", "", 1, "")));
            append(entries("h", 5_000));
        }
        AuditFile file = AuditFile.open(directory, SIZE);
        List<Long> numbers = new ArrayList<>();

        for (long before = Long.MAX_VALUE; before > 0; ) {
            AuditPage page = AuditSearch.of(
                    new AuditQuery(null, null, null, 0, "运维", null, 0, Long.MAX_VALUE, before, 1), file.segments());
            page.entries().forEach(entry -> numbers.add(entry.number()));
            before = page.next();
        }
        file.close();

        assertThat(numbers).containsExactly(10_003L, 1L);
    }

    private void append(List<AuditEntry> entries) throws IOException {
        AuditFile file = AuditFile.open(directory, SIZE);
        assertThat(file.append(entries)).isEqualTo(entries.size());
        file.close();
    }

    private List<AuditEntry> all() throws IOException {
        AuditFile file = AuditFile.open(directory, SIZE);
        List<AuditEntry> found = new ArrayList<>();
        long before = Long.MAX_VALUE;
        while (before > 0) {
            AuditPage page = AuditSearch.of(query(before, Integer.MAX_VALUE), file.segments());
            found.addAll(page.entries());
            before = page.next();
        }
        file.close();
        return found;
    }

    private static AuditQuery query(long before, int limit) {
        return new AuditQuery(null, null, null, 0, null, null, 0, Long.MAX_VALUE, before, limit);
    }

    private static List<String> causes(List<AuditEntry> entries) {
        return entries.stream().map(AuditEntry::cause).toList();
    }

    /** Some 32 bytes each. */
    private static List<AuditEntry> entries(String cause, int count) {
        List<AuditEntry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(AuditEntries.ofNode(1_000 + i, AuditEntry.Kind.OPERATED, cause, i % 100)
                    .repeated(1_000 + i, 1 + i % 100));
        }
        return entries;
    }

    private Path only() throws IOException {
        assertThat(segments()).hasSize(1);
        return segments().get(0);
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".flight"))
                    .sorted()
                    .toList();
        }
    }
}
