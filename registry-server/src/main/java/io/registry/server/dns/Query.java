package io.registry.server.dns;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/**
 * A received message, as far as a reply needs it.
 *
 * @param question null if the message is malformed
 * @param opt null without EDNS
 */
record Query(
        Header header, @Nullable Record question, @Nullable OPTRecord opt) {

    /** The longest query, and the longest reply over UDP: it crosses any IPv6 path without fragmentation. */
    static final int BYTES_MAX = 1_232;

    private static final int PLAIN_UDP_BYTES = 512;
    private static final int TYPE_AND_CLASS_BYTES = 4;
    private static final int OPT_BYTES = 11;

    /** Beside the question. A real query has at most an SOA, an OPT and a signature. */
    private static final int RECORDS_MAX = 4;

    /** Returns null for what gets no reply: less than a header, or a response, with which two servers could loop. */
    static @Nullable Query parse(byte[] bytes) {
        Header header;
        try {
            header = new Header(bytes);
        } catch (IOException e) {
            return null;
        }
        if (header.getFlag(Flags.QR)) {
            return null;
        }
        Query malformed = new Query(header, null, null);
        int records = header.getCount(Section.ANSWER)
                + header.getCount(Section.AUTHORITY)
                + header.getCount(Section.ADDITIONAL);
        // With TC, dnsjava would hide that a message is malformed.
        if (header.getCount(Section.QUESTION) != 1 || records > RECORDS_MAX || header.getFlag(Flags.TC)) {
            return malformed;
        }
        Message message;
        try {
            message = new Message(bytes);
        } catch (IOException | RuntimeException e) {
            // The parsers of some record types and options throw unchecked exceptions.
            return malformed;
        }
        OPTRecord opt = null;
        for (Record record : message.getSection(Section.ADDITIONAL)) {
            if (record instanceof OPTRecord only) {
                if (opt != null) {
                    return malformed;
                }
                opt = only;
            }
        }
        Query query = new Query(header, message.getQuestion(), opt);
        // A name that is compressed against the header would make even a refusal larger than its query.
        return message.numBytes() == bytes.length && query.emptyReplyBytes() <= bytes.length ? query : malformed;
    }

    /** Returns the type of the question, or 0. */
    int type() {
        return question == null ? 0 : question.getType();
    }

    /** Returns how long a reply over UDP may be. */
    int udpBytes() {
        return opt == null ? PLAIN_UDP_BYTES : Math.max(PLAIN_UDP_BYTES, Math.min(opt.getPayloadSize(), BYTES_MAX));
    }

    /** Returns the length of a {@link #reply} as it is created. */
    int emptyReplyBytes() {
        return Header.LENGTH
                + (question == null ? 0 : question.getName().length() + TYPE_AND_CLASS_BYTES)
                + (opt == null ? 0 : OPT_BYTES);
    }

    /** Begins a reply. It repeats the question in its original case, which some resolvers vary and check. */
    Message reply(Result result) {
        Message reply = new Message(header.getID());
        Header out = reply.getHeader();
        out.setFlag(Flags.QR);
        out.setOpcode(header.getOpcode());
        out.setRcode(result.rcode & 0xf);
        if (header.getFlag(Flags.RD)) {
            out.setFlag(Flags.RD);
        }
        if (question != null) {
            reply.addRecord(question, Section.QUESTION);
        }
        if (opt != null) {
            int flags = opt.getFlags() & ExtendedFlags.DO;
            reply.addRecord(new OPTRecord(BYTES_MAX, result.rcode >> 4, 0, flags), Section.ADDITIONAL);
        }
        return reply;
    }
}
