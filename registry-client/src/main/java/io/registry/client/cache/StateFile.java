package io.registry.client.cache;

import io.registry.api.model.Config;
import io.registry.proto.payload.ConfigRequest.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The format of a file with the states of several configuration entries, which is read whole or not at all. */
final class StateFile {

    private StateFile() {}

    /** Returns a name that is the same for the same entries. */
    static String name(Set<Entry> keys) {
        return ServiceFiles.digest(keys.stream().map(ConfigFiles::name).sorted().collect(Collectors.joining()));
    }

    static void write(Path file, Map<Entry, ConfigVersion> states) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(states.size());
        for (Map.Entry<Entry, ConfigVersion> state : states.entrySet()) {
            out.writeUTF(state.getKey().dataId());
            out.writeUTF(state.getKey().group());
            out.writeUTF(state.getKey().tenant());
            out.writeUTF(state.getValue().md5());
            Config config = state.getValue().config();
            if (config != null) {
                byte[] content = config.text().getBytes(StandardCharsets.UTF_8);
                out.writeUTF(config.type());
                out.writeLong(state.getValue().modifiedMillis());
                out.writeInt(content.length);
                out.write(content);
            }
        }
        ConfigFiles.replace(file, bytes.toByteArray());
    }

    static Map<Entry, ConfigVersion> read(Path file) throws IOException {
        // Windows cannot replace a file that is open, so it is read at once.
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
        Map<Entry, ConfigVersion> states = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            Entry key = new Entry(in.readUTF(), in.readUTF(), in.readUTF());
            String md5 = in.readUTF();
            states.put(key, md5.isEmpty() ? ConfigVersion.ABSENT : readVersion(in, key, md5));
        }
        return states;
    }

    private static ConfigVersion readVersion(DataInputStream in, Entry key, String md5) throws IOException {
        String type = in.readUTF();
        long modifiedMillis = in.readLong();
        String content = new String(in.readNBytes(Math.max(0, in.readInt())), StandardCharsets.UTF_8);
        if (!ConfigVersion.md5(content).equals(md5)) {
            throw new IOException("the file is damaged");
        }
        return new ConfigVersion(new Config(key.dataId(), key.group(), content, type, md5, true), modifiedMillis);
    }
}
