package io.registry.server.api.config.archives;

import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipEntry;

/**
 * Reads a zip archive in memory through its central directory, the only place where streamed archives have their sizes.
 * The JDK's {@code ZipFile} allocates for as many files as an archive claims to have, so 144 bytes could end a server.
 * The offsets are those of PKWARE's APPNOTE, section 4.3.
 */
final class ZipReader {
    private static final int LOCAL = 0x04034b50;
    private static final int CENTRAL = 0x02014b50;
    private static final int END = 0x06054b50;
    private static final int END_64 = 0x06064b50;
    private static final int LOCATOR_64 = 0x07064b50;
    private static final int EXTRA_64 = 1;
    private static final int LOCAL_BYTES = 30;
    private static final int CENTRAL_BYTES = 46;
    private static final int END_BYTES = 22;
    private static final int LOCATOR_BYTES = 20;

    /** Stands for a number that is in the ZIP64 field. */
    private static final int IN_EXTRA = -1;

    /** A file as the directory lists it. {@code header} is the position of its local header. */
    record File(String name, String comment, boolean encrypted, int method, int crc, int packedBytes, int header) {}

    private final ByteBuffer bytes;
    private long packedBytesRead;

    ZipReader(byte[] archive) {
        bytes = ByteBuffer.wrap(archive).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Lists files and directories, and throws if there are more than {@code max}. */
    List<File> list(int max) {
        int end = bytes.limit() - END_BYTES;
        while (end >= 0 && bytes.getInt(end) != END) {
            end--;
        }
        if (end < 0) {
            throw Fault.NO_ZIP.refusal(
                    "file",
                    "truncated or of another format",
                    "a zip archive; for a SQL dump see registry import --from=FILE");
        }
        try {
            if (end < LOCATOR_BYTES || bytes.getInt(end - LOCATOR_BYTES) != LOCATOR_64) {
                return directory(bytes.getInt(end + 16), bytes.getInt(end + 12), max);
            }
            int end64 = expect(END_64, number64(end - LOCATOR_BYTES + 8));
            return directory(number64(end64 + 48), number64(end64 + 40), max);
        } catch (IndexOutOfBoundsException | ArithmeticException e) {
            throw damaged("file");
        }
    }

    private List<File> directory(int start, int length, int max) {
        List<File> files = new ArrayList<>();
        int at = start;
        while (at - start != length) {
            expect(CENTRAL, at);
            if (files.size() == max) {
                throw Fault.ARCHIVE_TOO_MANY.refusal("files in the archive", "more than " + max, "at most that", max);
            }
            int extra = at + CENTRAL_BYTES + bytes.getChar(at + 28);
            int comment = extra + bytes.getChar(at + 30);
            // Unpacked size, packed size and position, in the order of the ZIP64 field.
            int[] numbers = {bytes.getInt(at + 24), bytes.getInt(at + 20), bytes.getInt(at + 42)};
            widen(numbers, extra, comment);
            files.add(new File(
                    new String(bytes.array(), at + CENTRAL_BYTES, bytes.getChar(at + 28), StandardCharsets.UTF_8),
                    new String(bytes.array(), comment, bytes.getChar(at + 32), StandardCharsets.UTF_8),
                    (bytes.getChar(at + 8) & 1) != 0,
                    bytes.getChar(at + 10),
                    bytes.getInt(at + 16),
                    numbers[1],
                    numbers[2]));
            at = comment + bytes.getChar(at + 32);
        }
        return files;
    }

    private void widen(int[] numbers, int extra, int extraEnd) {
        int field = extra;
        while (field + 4 <= extraEnd && bytes.getChar(field) != EXTRA_64) {
            field += 4 + bytes.getChar(field + 2);
        }
        int at = field + 4;
        for (int i = 0; i < numbers.length; i++) {
            if (numbers[i] == IN_EXTRA && at + Long.BYTES <= extraEnd) {
                numbers[i] = number64(at);
                at += Long.BYTES;
            }
        }
    }

    /** Unpacks a file. Of one that has more than {@code max} bytes, it returns one more. */
    byte[] read(File file, int max) {
        if (file.encrypted()) {
            throw Fault.ZIP_ENCRYPTED.refusal(
                    UntrustedText.sanitize(file.name()), "encrypted", "an archive without a password");
        }
        if (file.method() != ZipEntry.STORED && file.method() != ZipEntry.DEFLATED) {
            throw Fault.ZIP_METHOD.refusal(
                    UntrustedText.sanitize(file.name()), "compression method " + file.method(), "deflate or none");
        }
        // Files that share their bytes could multiply the work.
        packedBytesRead += Integer.toUnsignedLong(file.packedBytes());
        if (packedBytesRead > bytes.limit()) {
            throw damaged(file.name());
        }
        Inflater inflater = new Inflater(true);
        try {
            int at = expect(LOCAL, file.header());
            int start = at + LOCAL_BYTES + bytes.getChar(at + 26) + bytes.getChar(at + 28);
            InputStream packed = new ByteArrayInputStream(bytes.array(), start, file.packedBytes());
            byte[] content = (file.method() == ZipEntry.STORED ? packed : new InflaterInputStream(packed, inflater))
                    .readNBytes(max + 1);
            CRC32 crc = new CRC32();
            crc.update(content);
            if (content.length <= max && (int) crc.getValue() != file.crc()) {
                throw damaged(file.name());
            }
            return content;
        } catch (IOException | IndexOutOfBoundsException e) {
            throw damaged(file.name());
        } finally {
            inflater.end();
        }
    }

    private int number64(int at) {
        return Math.toIntExact(bytes.getLong(at));
    }

    private int expect(int signature, int at) {
        if (bytes.getInt(at) != signature) {
            throw damaged("file");
        }
        return at;
    }

    private static RegistryException damaged(String name) {
        return Fault.ZIP_DAMAGED.refusal(UntrustedText.sanitize(name), "damaged", "an intact zip archive", name);
    }
}
