package io.registry.server.dns;

import io.registry.server.core.query.Discovery;
import io.registry.server.net.RateLimitedLog;
import io.registry.server.net.ip.IpNetworks;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Turns the bytes of a query into those of its reply.
 *
 * <p>If a CNAME leads into the registry's own domain, the answer has its addresses too, through up to 8 CNAMEs.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
final class Responder {

    enum Transport {
        UDP,
        TCP
    }

    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);

    /** A pointer to an earlier name; type, class, TTL and the length of the data. */
    private static final int RECORD_BYTES = 12;

    private static final int ALIASES_MAX = 8;

    private final Zone zone;
    private final IpNetworks networks;
    private final Discovery discovery;
    private final QueryCounts counts;
    private final RateLimitedLog failures;

    Responder(Zone zone, IpNetworks networks, Discovery discovery, QueryCounts counts, RateLimitedLog failures) {
        this.zone = zone;
        this.networks = networks;
        this.discovery = discovery;
        this.counts = counts;
        this.failures = failures;
    }

    boolean mayAsk(InetAddress from) {
        return networks.contains(from);
    }

    /** Returns whether a query without a reply may get one from another member, or later. */
    boolean withholds() {
        return !discovery.isReady() || discovery.awaitsProviders();
    }

    /**
     * Returns null if there is no reply. An unready member gives none, not even to a forwarder's health check for another
     * domain: CoreDNS and dnsmasq pass an error on, but after silence every resolver asks the next member.
     */
    byte @Nullable [] respond(byte[] bytes, InetAddress from, Transport transport) {
        Query query = Query.parse(bytes);
        if (query == null || !discovery.isReady()) {
            counts.count(query == null ? 0 : query.type(), Result.DROPPED);
            return null;
        }
        try {
            return respond(query, from, transport);
        } catch (RuntimeException e) {
            if (failures.tryAcquire()) {
                LOG.error("DNS query failed, answering SERVFAIL", e);
            }
            return error(query, Result.SERVFAIL);
        }
    }

    private byte @Nullable [] respond(Query query, InetAddress from, Transport transport) {
        Record question = query.question();
        OPTRecord opt = query.opt();
        if (!mayAsk(from)) {
            return error(query, Result.REFUSED);
        }
        if (query.header().getOpcode() != Opcode.QUERY) {
            return error(query, Result.NOTIMP);
        }
        if (question == null) {
            return error(query, Result.FORMERR);
        }
        if (opt != null && opt.getVersion() > 0) {
            return error(query, Result.BADVERS);
        }
        boolean transfer = question.getType() == Type.AXFR || question.getType() == Type.IXFR;
        if (transfer || question.getDClass() != DClass.IN || !zone.contains(question.getName())) {
            return error(query, Result.REFUSED);
        }
        return answer(query, question, from, transport);
    }

    private byte[] error(Query query, Result result) {
        return send(query, result, query.reply(result));
    }

    private byte @Nullable [] answer(Query query, Record question, InetAddress from, Transport transport) {
        Zone.Found found = zone.find(question.getName(), question.getType(), from);
        if (discovery.awaitsProviders() && !hasAddresses(question.getName(), from)) {
            counts.count(query.type(), Result.DROPPED);
            return null;
        }
        Result result = found == null ? Result.NXDOMAIN : found.answers().isEmpty() ? Result.NODATA : Result.ANSWER;
        Message reply = query.reply(result);
        reply.getHeader().setFlag(Flags.AA);
        if (found == null || result == Result.NODATA) {
            // Makes the reply cacheable (RFC 2308).
            reply.addRecord(zone.soa(), Section.AUTHORITY);
            return send(query, result, reply);
        }
        // Given a limit, dnsjava would drop the whole set instead of the records that do not fit.
        int room = (transport == Transport.UDP ? query.udpBytes() : Message.MAXLENGTH) - query.emptyReplyBytes();
        for (Map.Entry<Name, List<Record>> set :
                chain(question, found.answers(), from).entrySet()) {
            for (Record record : set.getValue()) {
                room -= RECORD_BYTES + dataBytes(record);
                if (room < 0) {
                    break;
                }
                reply.addRecord(record.withName(set.getKey()), Section.ANSWER);
            }
        }
        if (room < 0 && transport == Transport.UDP) {
            reply.getHeader().setFlag(Flags.TC);
            counts.countTruncated();
        }
        for (Record address : found.additional()) {
            room -= zone.bytesBeforeDomain(address.getName()) + RECORD_BYTES + dataBytes(address);
            if (room < 0) {
                break;
            }
            reply.addRecord(address, Section.ADDITIONAL);
        }
        return send(query, result, reply);
    }

    /** An empty answer for one type is no news about a name that has another, as IPv4 addresses beside no IPv6. */
    private boolean hasAddresses(Name name, InetAddress from) {
        return IntStream.of(Type.A, Type.AAAA, Type.SRV, Type.SOA)
                .mapToObj(type -> zone.find(name, type, from))
                .anyMatch(found -> found != null && !found.answers().isEmpty());
    }

    /** Returns the answers by their owners. Follows CNAMEs within the domain (RFC 1034), which forwarders leave to us. */
    private Map<Name, List<Record>> chain(Record question, List<Record> first, InetAddress from) {
        Map<Name, List<Record>> chain = new LinkedHashMap<>();
        chain.put(question.getName(), first);
        Record last = first.get(0);
        while (last instanceof CNAMERecord alias && chain.size() <= ALIASES_MAX) {
            Name target = alias.getTarget();
            Zone.Found found = zone.contains(target) && !chain.containsKey(target)
                    ? zone.find(target, question.getType(), from)
                    : null;
            if (found == null || found.answers().isEmpty()) {
                break;
            }
            chain.put(target, found.answers());
            last = found.answers().get(0);
        }
        return chain;
    }

    /** The other types come one at a time, and are short enough for any reply. */
    private static int dataBytes(Record record) {
        return switch (record.getType()) {
            case Type.A -> 4;
            case Type.AAAA -> 16;
            case Type.SRV -> 6 + ((SRVRecord) record).getTarget().length();
            case Type.CNAME -> ((CNAMERecord) record).getTarget().length();
            default -> 0;
        };
    }

    private byte[] send(Query query, Result result, Message reply) {
        byte[] bytes = reply.toWire();
        counts.count(query.type(), result);
        return bytes;
    }
}
