package io.registry.server.cluster;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.server.codec.DecodeException;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.event.Failures;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.service.ServiceManager;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Compares a service's digest across members. Changes in flight appear as differences, so only a lasting difference is
 * significant.
 *
 * <p><b>Threading</b>: any thread; never blocks.
 */
public final class ServiceDigests {

    private final RegistryLoop loop;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final ServiceManager services;
    private final Membership membership;
    private final PeerCalls peers;

    /**
     * Another member's reply.
     *
     * @param digest null if the call failed
     * @param problem why the call failed; otherwise empty
     */
    public record MemberDigest(
            ClusterMember member, @Nullable ServiceDigest digest, String problem) {}

    /** The local digest and those of the other members, ordered by id. */
    public record Comparison(ServiceDigest here, List<MemberDigest> others) {

        public Comparison {
            others = List.copyOf(others);
        }

        /** Returns whether every member replied with the local digest. */
        public boolean isEqual() {
            return others.stream().allMatch(other -> here.equals(other.digest()));
        }
    }

    public ServiceDigests(
            RegistryLoop loop,
            DistroProtocol<ServiceKey, ClientData> distro,
            ServiceManager services,
            Membership membership,
            PeerCalls peers) {
        this.loop = loop;
        this.distro = distro;
        this.services = services;
        this.membership = membership;
        this.peers = peers;
    }

    /** Returns the local digest. An unknown service has the digest of an empty one. */
    public CompletableFuture<ServiceDigest> here(ServiceKey service) {
        return loop.call(() -> ServiceDigest.of(service, ServiceRecords.published(service, services, distro)));
    }

    /** Queries the other members in parallel; completes within {@link PeerCalls#DEADLINE}. */
    public CompletableFuture<Comparison> compare(ServiceKey service) {
        byte[] question = PeerCommandCodec.encode(new PeerCommand.Digest(service));
        List<CompletableFuture<MemberDigest>> answers = membership.others().stream()
                .map(member -> peers.ask(member.id(), question, PeerCalls.DEADLINE)
                        .handle((bytes, failure) -> answered(member, bytes, failure)))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenCombine(
                        here(service),
                        (all, here) -> new Comparison(
                                here,
                                answers.stream().map(CompletableFuture::join).toList()));
    }

    private static MemberDigest answered(ClusterMember member, byte @Nullable [] bytes, @Nullable Throwable failure) {
        if (bytes == null) {
            String problem = failure == null
                    ? "no answer"
                    : String.valueOf(Failures.cause(failure).getMessage());
            return new MemberDigest(member, null, problem);
        }
        PeerReply reply;
        try {
            reply = PeerCommandCodec.reply(bytes);
        } catch (DecodeException e) {
            return new MemberDigest(member, null, "reply: " + e.getMessage());
        }
        if (reply.digest() == null) {
            return new MemberDigest(member, null, reply.refusal() + ": " + reply.message());
        }
        return new MemberDigest(member, reply.digest(), "");
    }
}
