package io.registry.server.raft;

import io.registry.distro.model.NodeId;
import io.registry.server.core.member.ClusterMember;
import io.registry.server.raft.disk.UnusableLogException;
import io.registry.server.raft.port.KnownMembers;
import io.registry.server.storage.AtomicFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.TreeSet;

/**
 * Stores the cluster's id and the last committed member list, which a node needs before its log is open.
 *
 * <p><b>Threading</b>: one thread at a time.
 */
final class MembersFile {

    private static final String PREFIX = "member.";
    private static final String CLUSTER = "cluster";
    private static final String INDEX = "index";
    private static final String LEFT = "left";

    private final Path file;

    /** {@code directory} is that of the Raft log. */
    MembersFile(Path directory) {
        this.file = directory.resolveSibling("cluster.properties");
    }

    /** Returns no members if this node has no group. */
    KnownMembers read() throws IOException {
        if (!Files.exists(file)) {
            return KnownMembers.NOTHING;
        }
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file)));
        } catch (CharacterCodingException e) {
            throw new UnusableLogException(file + ": not UTF-8 (expected: the file as the server wrote it)");
        }
        List<ClusterMember> members = new TreeSet<>(properties.stringPropertyNames())
                .stream()
                        .filter(name -> name.startsWith(PREFIX))
                        .map(name -> member(name.substring(PREFIX.length()), properties.getProperty(name)))
                        .toList();
        String index = properties.getProperty(INDEX, "0");
        try {
            return new KnownMembers(
                    Long.parseLong(index),
                    members,
                    Boolean.parseBoolean(properties.getProperty(LEFT)),
                    properties.getProperty(CLUSTER, ""));
        } catch (NumberFormatException e) {
            throw new UnusableLogException(file + ": " + INDEX + "=" + index + " (expected: a whole number)");
        }
    }

    private static ClusterMember member(String id, String text) {
        // Older versions stored only the first of the three addresses.
        String[] addresses = (text + ",,").split(",", -1);
        return new ClusterMember(new NodeId(id), addresses[1], addresses[2], addresses[0]);
    }

    /** Returns after the file is synced to disk. */
    void write(KnownMembers known) throws IOException {
        StringBuilder text = new StringBuilder("# Which group this node belongs to. Written by the node.\n")
                .append(INDEX)
                .append('=')
                .append(known.index())
                .append('\n');
        if (!known.clusterId().isEmpty()) {
            text.append(CLUSTER).append('=').append(known.clusterId()).append('\n');
        }
        if (known.left()) {
            text.append("# This node is not a member any more.\n").append(LEFT).append("=true\n");
        }
        for (ClusterMember member : known.members()) {
            String addresses = String.join(",", member.raft(), member.http(), member.cluster());
            text.append(PREFIX)
                    .append(member.id())
                    .append('=')
                    .append(addresses.replace(":", "\\:"))
                    .append('\n');
        }
        AtomicFile.write(file, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
