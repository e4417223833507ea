package io.registry.server.cluster;

import io.registry.distro.model.BucketSums;
import io.registry.distro.model.Buckets;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.NodeId;
import io.registry.distro.model.Version;
import io.registry.server.codec.Codec;
import io.registry.server.codec.DecodeException;

/** Encodes {@link ServiceRecords}. */
final class ServiceRecordsCodec {

    private static final Codec<Version> VERSION = new Codec<>(
            "Stamp",
            (out, stamp) -> {
                out.int64(1, stamp.contentTime());
                out.int64(2, stamp.renewedTime());
                out.int64(3, stamp.timeouts());
                out.string(4, stamp.writer().value());
                out.int64(5, stamp.writerIncarnation());
            },
            in -> new Version(in.int64(1), in.int64(2), in.int32(3), new NodeId(id(in.string(4))), in.int64(5)));

    private static final Codec<ServiceRecords.Entry> ENTRY = new Codec<>(
            "Record",
            (out, entry) -> {
                out.string(1, entry.client().value());
                out.string(2, entry.owner().value());
                out.int64(3, entry.ownerIncarnation());
                out.message(4, VERSION, entry.stamp());
                out.fixed64(5, entry.sum());
                out.int64(6, entry.instances());
                out.bool(7, entry.orphan());
            },
            in -> new ServiceRecords.Entry(
                    new ClientId(id(in.string(1))),
                    new NodeId(id(in.string(2))),
                    in.int64(3),
                    in.message(4, VERSION),
                    in.fixed64(5),
                    in.int32(6),
                    in.bool(7)));

    static final Codec<ServiceRecords> SERVICE_RECORDS = new Codec<>(
            "ServiceRecords",
            (out, records) -> {
                out.repeatedFixed64(1, records.sums().toArray());
                out.int64(2, records.count());
                out.int64(3, records.orphans());
                out.bool(4, records.hidden());
                out.messages(5, ENTRY, records.entries());
            },
            in -> new ServiceRecords(
                    sums(in.repeatedFixed64(1)), in.int32(2), in.int32(3), in.bool(4), in.messages(5, ENTRY)));

    private ServiceRecordsCodec() {}

    static Buckets buckets(long[] words) {
        try {
            return Buckets.ofWords(words);
        } catch (IllegalArgumentException e) {
            throw new DecodeException(String.valueOf(e.getMessage()));
        }
    }

    private static BucketSums sums(long[] sums) {
        try {
            return BucketSums.of(sums);
        } catch (IllegalArgumentException e) {
            throw new DecodeException(String.valueOf(e.getMessage()));
        }
    }

    private static String id(String text) {
        if (text.isEmpty()) {
            throw new DecodeException("id: empty (expected: of a client or a node)");
        }
        return text;
    }
}
