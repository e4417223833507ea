import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Adds the third-party notices to the server's jar, and removes the network libraries that Ratis bundles for its own
 * transports, since ours replaces those. The build runs this file as a script, with the jar and the notices.
 */
final class FinishJar {

    private static final String NOTICES = "META-INF/THIRD-PARTY-NOTICES.txt";
    private static final String RATIS = "BOOT-INF/lib/ratis-thirdparty-misc-";

    /** Ratis uses Netty's buffers and utilities with any transport. ReleaseArchiveIT checks who refers to the rest. */
    private static final Pattern UNUSED = Pattern.compile("META-INF/(native/|native-image/|services/.*\\.io\\.grpc\\.)"
            + "|org/apache/ratis/thirdparty/io/(grpc/|netty/(?!buffer/|util/).)");

    public static void main(String[] args) throws IOException {
        ByteArrayOutputStream finished = new ByteArrayOutputStream();
        try (ZipFile jar = new ZipFile(args[0]);
                ZipOutputStream out = new ZipOutputStream(finished)) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                String name = entry.getName();
                if (!name.equals(NOTICES)) {
                    byte[] content = jar.getInputStream(entry).readAllBytes();
                    write(out, name, entry, name.startsWith(RATIS) ? withoutUnused(content) : content);
                }
            }
            write(out, NOTICES, jar.getEntry("META-INF/LICENSE"), Files.readAllBytes(Path.of(args[1])));
        }
        Files.write(Path.of(args[0]), finished.toByteArray());
    }

    private static byte[] withoutUnused(byte[] library) throws IOException {
        ByteArrayOutputStream kept = new ByteArrayOutputStream();
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(library));
                ZipOutputStream out = new ZipOutputStream(kept)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (!UNUSED.matcher(entry.getName()).lookingAt()) {
                    write(out, entry.getName(), entry, in.readAllBytes());
                }
            }
        }
        return kept.toByteArray();
    }

    /** Keeps the model's time, for reproducible builds, and its method, since nested jars must stay uncompressed. */
    private static void write(ZipOutputStream out, String name, ZipEntry model, byte[] content) throws IOException {
        CRC32 crc = new CRC32();
        crc.update(content);
        ZipEntry entry = new ZipEntry(name);
        entry.setTime(model.getTime());
        entry.setMethod(model.getMethod());
        entry.setSize(content.length);
        entry.setCrc(crc.getValue());
        out.putNextEntry(entry);
        out.write(content);
    }
}
