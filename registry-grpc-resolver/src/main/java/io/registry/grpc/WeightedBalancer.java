package io.registry.grpc;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Status;
import io.grpc.util.ForwardingLoadBalancerHelper;
import io.registry.api.model.Instance;
import io.registry.api.select.Outliers;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Spreads calls over the connected addresses by weight. Each address has a {@code round_robin} balancer of its own, which
 * connects, reconnects and checks health as it does for any channel. A new weight therefore touches no connection.
 * Nor does setting an outlier aside.
 *
 * <p><b>Threading</b>: the channel's synchronization context; any thread picks.
 */
final class WeightedBalancer extends LoadBalancer {

    /** The attribute in which the resolver passes on the outliers of its client. */
    static final Attributes.Key<Outliers> OUTLIERS = Attributes.Key.create("registry.outliers");

    private final Helper channel;

    /** Shared by all pickers, so that frequent changes favour no address. */
    private final AtomicLong calls = new AtomicLong(ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE));

    private Map<List<SocketAddress>, Endpoint> endpoints = Map.of();
    private Outliers outliers = Outliers.none();

    /** Whether the endpoints are being replaced, after which the channel is told once. */
    private boolean updating;

    WeightedBalancer(Helper channel) {
        this.channel = channel;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        if (resolved.getAddresses().isEmpty()) {
            Status none = Status.UNAVAILABLE.withDescription("no address: " + resolved.getAttributes());
            handleNameResolutionError(none);
            return none;
        }
        outliers = Objects.requireNonNullElse(resolved.getAttributes().get(OUTLIERS), Outliers.none());
        Map<List<SocketAddress>, Endpoint> left = new LinkedHashMap<>(endpoints);
        endpoints = new LinkedHashMap<>();
        updating = true;
        for (EquivalentAddressGroup group : resolved.getAddresses()) {
            endpoints
                    .computeIfAbsent(
                            group.getAddresses(), key -> Objects.requireNonNullElseGet(left.remove(key), Endpoint::new))
                    .update(resolved, group);
        }
        updating = false;
        // First, so that no call picks a connection that is shut down.
        publish();
        left.values().forEach(Endpoint::close);
        return Status.OK;
    }

    @Override
    public void handleNameResolutionError(Status error) {
        if (in(ConnectivityState.READY).isEmpty()) {
            channel.updateBalancingState(
                    ConnectivityState.TRANSIENT_FAILURE, new FixedResultPicker(PickResult.withError(error)));
        }
    }

    @Override
    public void shutdown() {
        endpoints.values().forEach(Endpoint::close);
        endpoints = Map.of();
    }

    private void publish() {
        List<Endpoint> ready = in(ConnectivityState.READY);
        List<Endpoint> failed = in(ConnectivityState.TRANSIENT_FAILURE);
        if (!ready.isEmpty()) {
            channel.updateBalancingState(ConnectivityState.READY, new Picker(ready, calls, outliers));
        } else if (failed.size() == endpoints.size()) {
            channel.updateBalancingState(
                    ConnectivityState.TRANSIENT_FAILURE, new Picker(failed, calls, Outliers.none()));
        } else {
            channel.updateBalancingState(
                    ConnectivityState.CONNECTING, new FixedResultPicker(PickResult.withNoResult()));
        }
    }

    private List<Endpoint> in(ConnectivityState state) {
        return endpoints.values().stream().filter(each -> each.state == state).toList();
    }

    /** One address, with what its balancer has last reported. */
    private final class Endpoint extends ForwardingLoadBalancerHelper {

        private final LoadBalancer balancer = Objects.requireNonNull(
                        LoadBalancerRegistry.getDefaultRegistry().getProvider("round_robin"), "gRPC's round_robin")
                .newLoadBalancer(this);
        private ConnectivityState state = ConnectivityState.CONNECTING;
        private SubchannelPicker picker = new FixedResultPicker(PickResult.withNoResult());
        private String address = "";
        private double weight;
        private boolean closed;

        void update(ResolvedAddresses resolved, EquivalentAddressGroup group) {
            Instance instance = group.getAttributes().get(RegistryNameResolverProvider.INSTANCE);
            weight = instance == null ? 1 : instance.weight();
            address = instance == null ? "" : instance.address();
            // It rejects only an empty list.
            var unused = balancer.acceptResolvedAddresses(
                    resolved.toBuilder().setAddresses(List.of(group)).build());
        }

        void close() {
            closed = true;
            balancer.shutdown();
        }

        @Override
        protected Helper delegate() {
            return channel;
        }

        @Override
        public void updateBalancingState(ConnectivityState newState, SubchannelPicker newPicker) {
            state = newState;
            picker = newPicker;
            if (!updating && !closed) {
                publish();
            }
        }
    }

    /** What a picker needs of an endpoint, as it was when the picker was made. */
    private record Candidate(SubchannelPicker picker, String address, double weight) {}

    /**
     * Takes turns if the weights are equal. Otherwise each address has a stretch of a line, as long as its weight. While
     * calls go wrong, the point on that line is random.
     */
    private static final class Picker extends SubchannelPicker {

        /** 2^64 divided by the golden ratio. Its multiples cover a line evenly, so the shares hold over few calls too. */
        private static final long GOLDEN = 0x9E3779B97F4A7C15L;

        private final List<Candidate> candidates;
        private final double[] ends;
        private final boolean equal;
        private final AtomicLong calls;
        private final Outliers outliers;

        Picker(List<Endpoint> endpoints, AtomicLong calls, Outliers outliers) {
            this.candidates = endpoints.stream()
                    .map(each -> new Candidate(each.picker, each.address, each.weight))
                    .toList();
            this.ends = new double[endpoints.size()];
            Arrays.setAll(ends, i -> endpoints.get(i).weight + (i == 0 ? 0 : ends[i - 1]));
            this.equal = endpoints.stream().allMatch(each -> each.weight == ends[0]);
            this.calls = calls;
            this.outliers = outliers;
        }

        @Override
        public PickResult pickSubchannel(PickSubchannelArgs args) {
            Candidate chosen = outliers.allWell()
                    ? next()
                    : outliers.choose(candidates, this::draw, Candidate::address, Candidate::weight);
            return CallTracer.traced(chosen.picker().pickSubchannel(args), args, outliers, chosen.address());
        }

        private Candidate next() {
            long call = calls.getAndIncrement();
            return equal ? candidates.get(Math.floorMod(call, ends.length)) : at(((call * GOLDEN) >>> 11) * 0x1p-53);
        }

        private Candidate draw() {
            return at(ThreadLocalRandom.current().nextDouble());
        }

        private Candidate at(double fraction) {
            int found = Arrays.binarySearch(ends, fraction * ends[ends.length - 1]);
            return candidates.get(found < 0 ? -found - 1 : found);
        }
    }
}
