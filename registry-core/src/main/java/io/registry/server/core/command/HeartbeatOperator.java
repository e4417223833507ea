package io.registry.server.core.command;

import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.Timeouts;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.EurekaMark;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.client.HeartbeatMonitor;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.PeerCommand;
import io.registry.server.core.model.Fault;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.service.InstanceTimeouts;
import io.registry.server.core.service.ServiceManager;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Registers, renews and expires HTTP heartbeat instances on the responsible member.
 *
 * <p>An address has one record, and a further one for each of Eureka's instances that found that record taken. One member
 * is responsible for all of them, and chooses among them in {@link #clientOf}. So an instance that is alone at its
 * address is stored as every version stores it.
 *
 * <p>Heartbeats are ignored for 5 s after a deregistration. If workers share an address and one of them deregisters it,
 * as in {@code pm2 reload}, the address is therefore missing for up to two heartbeats.
 *
 * <p><b>Threading</b>: on the loop, unless noted.
 */
public final class HeartbeatOperator {

    /** The result of a registration or deregistration. */
    private static final HeartbeatResult DONE = new HeartbeatResult(HeartbeatResult.OK, 0, false);

    private final RegistryLoop loop;
    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final EphemeralOperator ephemeral;
    private final HeartbeatMonitor monitor;
    private final ServiceManager services;
    private final Switches switches;
    private final InstanceAcceptance acceptance;
    private final InstanceTimeouts timeouts;

    public HeartbeatOperator(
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
        this.timeouts = new InstanceTimeouts(services, switches);
        monitor.setListener(new Expiration());
    }

    /** Validates a local caller's instance before it is routed. Any thread. */
    PeerCommand.Register registration(Origin origin, ServiceKey service, Instance instance) {
        return new PeerCommand.Register(origin, service, acceptance.accept(instance, service));
    }

    /** Encodes a registered instance on the calling thread, and returns the work that must run on the loop. */
    Supplier<HeartbeatResult> prepare(PeerCommand.OfInstance command) {
        ServiceKey service = command.service();
        if (command instanceof PeerCommand.Heartbeat heartbeat) {
            return () -> heartbeat(soleClientOf(command), service, command.ip(), command.port(), heartbeat.full());
        }
        if (command instanceof PeerCommand.Register register) {
            InstanceBytes instance = InstanceBytes.of(register.instance(), service);
            return () -> {
                ClientId client = soleClientOf(command);
                if (command.eurekaId().isEmpty()) {
                    moveEurekaAside(client, service);
                }
                return register(client, service, instance);
            };
        }
        return () -> deregister(soleClientOf(command));
    }

    /** Returns the client whose record a command concerns, by the records that this member has. */
    ClientId clientOf(PeerCommand.OfInstance command) {
        ServiceKey service = command.service();
        ClientId first = HeartbeatIds.of(service, command.ip(), command.port());
        if (command.eurekaId().isEmpty()) {
            return first;
        }
        InstanceBytes holder = instanceOf(first, service);
        if (holder != null
                && EurekaMark.isOn(holder.instance())
                && holder.instance().id().equals(command.eurekaId())) {
            return first;
        }
        ClientId further = furtherClient(command);
        return holder == null && instanceOf(further, service) == null ? first : further;
    }

    /** Also withdraws a second record of the same instance, which a partition can leave. */
    private ClientId soleClientOf(PeerCommand.OfInstance command) {
        ClientId client = clientOf(command);
        if (!command.eurekaId().isEmpty()) {
            ClientId further = furtherClient(command);
            if (!further.equals(client) && instanceOf(further, command.service()) != null) {
                deregister(further);
            }
        }
        return client;
    }

    private static ClientId furtherClient(PeerCommand.OfInstance command) {
        return HeartbeatIds.further(command.service(), command.ip(), command.port(), command.eurekaId());
    }

    private @Nullable InstanceBytes instanceOf(ClientId client, ServiceKey service) {
        Publication publication = ephemeral.data(client).about(service);
        return publication == null ? null : publication.instances().get(0);
    }

    /** An application that also registers over Nacos's API keeps its Eureka registration, and so its status override. */
    private void moveEurekaAside(ClientId client, ServiceKey service) {
        InstanceBytes holder = instanceOf(client, service);
        if (holder != null
                && EurekaMark.isOn(holder.instance())
                && holder.instance().healthy()) {
            Instance instance = holder.instance();
            register(HeartbeatIds.further(service, instance.ip(), instance.port(), instance.id()), service, holder);
        }
    }

    private HeartbeatResult register(ClientId client, ServiceKey service, InstanceBytes instance) {
        loop.assertInLoop();
        ephemeral.publishHeartbeatInstance(client, service, instance);
        monitor.registered(
                client, service, instance.instance().ip(), instance.instance().port());
        return DONE;
    }

    private HeartbeatResult deregister(ClientId client) {
        loop.assertInLoop();
        monitor.forget(client);
        // Write a tombstone even for an unknown client: its registration may be in flight from another member.
        distro.withdraw(client);
        return DONE;
    }

    private HeartbeatResult heartbeat(
            ClientId client, ServiceKey service, String ip, int port, @Nullable Instance full) {
        loop.assertInLoop();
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
        Instance instance = publication.instances().get(0).instance();
        if (!instance.healthy()) {
            ephemeral.revive(client, service);
        }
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
            throw Fault.BAD_PARAMETER.error(
                    "beat: ephemeral=false (expected: true; persistent instances do not beat)", "beat");
        }
        InstanceBytes bytes = InstanceBytes.of(acceptance.accept(full, service), service);
        ephemeral.createByHeartbeat(client, service, bytes);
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
        return services.viewOrAbsent(service).withOverrides(instance).metadata();
    }

    /** Applies heartbeat timeouts to the records. */
    private final class Expiration implements HeartbeatMonitor.ExpirationListener {

        /**
         * An owner that is no longer responsible waits longer. Heartbeats now go to a member that may have a record of
         * its own, after a partition, and then takes over only when the two have been compared.
         */
        @Override
        public Timeouts times(ClientId client) {
            Timeouts own = timeouts.timeouts(ephemeral.data(client));
            String address = monitor.address(client);
            if (address == null || distro.isResponsibleFor(address)) {
                return own;
            }
            long earliestMillis = own.firstMillis() + own.handoverMillis();
            return new Timeouts(
                    Math.max(own.timeoutMillis(), earliestMillis),
                    Math.max(own.deleteMillis(), earliestMillis),
                    own.exempt());
        }

        @Override
        public long graceMillis() {
            return distro.heartbeatGraceMillis();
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
