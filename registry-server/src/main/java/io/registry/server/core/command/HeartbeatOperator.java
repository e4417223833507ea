package io.registry.server.core.command;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.server.cluster.PeerCommand;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.HeartbeatMonitor;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.service.ServiceManager;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Registers, renews and expires HTTP heartbeat instances on the responsible member.
 *
 * <p><b>Threading</b>: on the loop, unless noted.
 */
final class HeartbeatOperator {

    /** The result of a registration or deregistration. */
    private static final HeartbeatResult DONE = new HeartbeatResult(HeartbeatResult.OK, 0, false);

    private final RegistryLoop loop;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final EphemeralOperator ephemeral;
    private final HeartbeatMonitor monitor;
    private final ServiceManager services;
    private final Switches switches;
    private final InstanceAcceptance acceptance;

    HeartbeatOperator(
            RegistryLoop loop,
            DistroProtocol<ServiceKey, ClientData> distro,
            EphemeralOperator ephemeral,
            HeartbeatMonitor monitor,
            ServiceManager services,
            Switches switches,
            InstanceAcceptance acceptance) {
        this.loop = loop;
        this.distro = distro;
        this.ephemeral = ephemeral;
        this.monitor = monitor;
        this.services = services;
        this.switches = switches;
        this.acceptance = acceptance;
        monitor.setListener(new Expiration());
    }

    /** A command and its encoded instance, if it has one. */
    record Prepared(
            PeerCommand.OfInstance command, @Nullable InstanceBytes bytes) {}

    /** Validates and completes a local caller's registration. Any thread. */
    PeerCommand.OfInstance accept(PeerCommand.OfInstance command) {
        if (command instanceof PeerCommand.Register register) {
            Instance accepted = acceptance.accept(register.instance(), register.service());
            return new PeerCommand.Register(register.origin(), register.service(), accepted);
        }
        return command;
    }

    /** Encodes what an accepted command carries. From any thread. */
    Prepared prepare(PeerCommand.OfInstance command) {
        InstanceBytes bytes = command instanceof PeerCommand.Register register
                ? InstanceBytes.of(register.instance(), register.service())
                : null;
        return new Prepared(command, bytes);
    }

    HeartbeatResult run(Prepared prepared) {
        loop.assertInLoop();
        PeerCommand.OfInstance command = prepared.command();
        ServiceKey service = command.service();
        ClientId client = HeartbeatIds.of(service, command.ip(), command.port());
        if (command instanceof PeerCommand.Heartbeat beat) {
            return heartbeat(client, service, beat.ip(), beat.port(), beat.full());
        }
        if (prepared.bytes() != null) {
            ephemeral.publishHeartbeatInstance(client, service, prepared.bytes());
            monitor.registered(client, service, command.ip(), command.port());
        } else {
            monitor.forget(client);
            // Write a tombstone even for an unknown client: its registration may be in flight from another member.
            distro.withdraw(client);
        }
        return DONE;
    }

    private HeartbeatResult heartbeat(
            ClientId client, ServiceKey service, String ip, int port, @Nullable Instance full) {
        Publication publication = ephemeral.data(client).about(service);
        if (publication == null) {
            return unknown(client, service, full);
        }
        if (distro.isOrphan(client) || !distro.owns(client)) {
            distro.adopt(client);
            monitor.registered(client, service, ip, port);
            monitor.mustRegister(client);
        } else if (!monitor.renew(client)) {
            monitor.registered(client, service, ip, port);
        }
        ephemeral.revive(client, service);
        Instance instance = publication.instances().get(0).instance();
        int code = monitor.isAskedToRegister(client) ? HeartbeatResult.NOT_FOUND : HeartbeatResult.OK;
        return answer(code, metadata(service, instance));
    }

    private HeartbeatResult unknown(ClientId client, ServiceKey service, @Nullable Instance full) {
        if (distro.ignoresBeat(client)) {
            return answer(HeartbeatResult.OK, full == null ? Map.of() : full.metadata());
        }
        if (full == null || distro.refusesBeat(client)) {
            return answer(HeartbeatResult.NOT_FOUND, full == null ? Map.of() : full.metadata());
        }
        if (!full.ephemeral()) {
            throw new RegistryException(
                    ErrorCode.INVALID_PARAMETER,
                    "beat: ephemeral=false (expected: true; persistent instances do not beat)");
        }
        InstanceBytes bytes = InstanceBytes.of(acceptance.accept(full, service), service);
        ephemeral.checkRoom(service, null, 1);
        distro.createdByBeat(client, ClientData.EMPTY.with(service, bytes), List.of(service));
        monitor.registered(client, service, full.ip(), full.port());
        return answer(HeartbeatResult.OK, full.metadata());
    }

    private HeartbeatResult answer(int code, Map<String, String> metadata) {
        long interval = metadata.containsKey(PreservedMetadata.HEART_BEAT_INTERVAL)
                ? PreservedMetadata.intervalMillis(metadata)
                : switches.clientBeatInterval();
        return new HeartbeatResult(code, interval, switches.lightBeatEnabled());
    }

    private Map<String, String> metadata(ServiceKey service, Instance instance) {
        return services.viewOrAbsent(service).shown(instance).metadata();
    }

    /** Applies heartbeat timeouts to the records. */
    private final class Expiration implements HeartbeatMonitor.ExpirationListener {

        @Override
        public HeartbeatMonitor.Times times(ClientId client) {
            ServiceKey service = monitor.service(client);
            Publication publication =
                    service == null ? null : ephemeral.data(client).about(service);
            if (service == null || publication == null) {
                return new HeartbeatMonitor.Times(
                        PreservedMetadata.DEFAULT_TIMEOUT.toMillis(),
                        PreservedMetadata.DEFAULT_DELETE_TIMEOUT.toMillis(),
                        false);
            }
            Map<String, String> metadata =
                    metadata(service, publication.instances().get(0).instance());
            boolean exempt =
                    !switches.checkEnabled() || "true".equals(metadata.get(PreservedMetadata.ENABLE_CLIENT_BEAT));
            return new HeartbeatMonitor.Times(
                    PreservedMetadata.timeoutMillis(metadata), PreservedMetadata.deleteTimeoutMillis(metadata), exempt);
        }

        @Override
        public void unhealthy(ClientId client) {
            ServiceKey service = monitor.service(client);
            if (service != null) {
                ephemeral.heartbeatTimedOut(client, service);
            }
        }

        @Override
        public boolean mayExpire() {
            return distro.mayForget();
        }

        @Override
        public void expired(ClientId client) {
            distro.expire(client);
        }
    }
}
