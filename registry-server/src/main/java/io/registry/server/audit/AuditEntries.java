package io.registry.server.audit;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.client.ConnectionIds;
import io.registry.server.core.client.HeartbeatIds;
import io.registry.server.core.event.Origin;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.event.Source;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.InstanceOverride;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts events to audit entries, which get their numbers when they are written. */
final class AuditEntries {

    private static final String PERSISTENT_SUFFIX = "#false";

    /** In characters. It leaves room for the rest of a drain's detail. */
    private static final int NAMESPACES_MAX = 1_000;

    private AuditEntries() {}

    /** Returns whether an event is recorded at all. */
    static boolean concerns(RegistryEvent event) {
        return !(event instanceof RegistryEvent.ServiceChanged
                || event instanceof RegistryEvent.ServicePresence
                || event instanceof RegistryEvent.ServiceRemoved
                || event instanceof RegistryEvent.OverridesChanged
                || event instanceof RegistryEvent.DrainsChanged
                || event instanceof RegistryEvent.RefreshForced
                || event instanceof RegistryEvent.ConfigChanged);
    }

    static int count(RegistryEvent event) {
        if (event instanceof RegistryEvent.Drained drained) {
            return drained.drain().ips().size();
        }
        if (event instanceof RegistryEvent.DrainEnded ended) {
            return ended.drain().ips().size();
        }
        return event instanceof RegistryEvent.LossReleased released
                ? released.gone().size()
                : 1;
    }

    /** Does not aggregate; {@link RejectionCounter} and {@link RepeatedEntries} do. */
    static List<AuditEntry> of(long atMillis, RegistryEvent event) {
        if (event instanceof RegistryEvent.InstanceAdded added) {
            String detail = added.isNew() ? "" : AuditEntry.RECORD_ONLY;
            return List.of(
                    of(atMillis, AuditEntry.Kind.CAME, added.service(), added.instance(), added.source(), detail));
        }
        if (event instanceof RegistryEvent.InstanceRemoved removed) {
            return List.of(of(
                    atMillis,
                    AuditEntry.Kind.GONE,
                    removed.service(),
                    removed.instance(),
                    removed.source(),
                    detail(removed)));
        }
        if (event instanceof RegistryEvent.InstanceChanged changed) {
            String detail = difference(changed.before(), changed.now());
            return List.of(
                    of(atMillis, AuditEntry.Kind.CHANGED, changed.service(), changed.now(), changed.source(), detail));
        }
        if (event instanceof RegistryEvent.LossHeld held) {
            String detail = "living=" + held.living() + " addresses=" + held.addresses();
            return List.of(of(
                    atMillis,
                    AuditEntry.Kind.HELD,
                    held.service(),
                    "",
                    0,
                    "",
                    null,
                    held.cause(),
                    detail,
                    held.lost()));
        }
        if (event instanceof RegistryEvent.LossReleased released) {
            List<AuditEntry> entries = new ArrayList<>();
            for (Instance each : released.gone()) {
                entries.add(of(
                        atMillis,
                        AuditEntry.Kind.LET_GO,
                        released.service(),
                        each.ip(),
                        each.port(),
                        each.cluster(),
                        released.origin(),
                        released.why(),
                        "",
                        0));
            }
            return entries;
        }
        if (event instanceof RegistryEvent.OverrideEnded ended) {
            return List.of(of(
                    atMillis,
                    AuditEntry.Kind.OVERRIDE_ENDED,
                    ended.service(),
                    ended.ip(),
                    ended.port(),
                    ended.cluster(),
                    null,
                    ended.why(),
                    "scope=" + ended.scope(),
                    0));
        }
        if (event instanceof RegistryEvent.Drained drained) {
            return ofDrain(
                    atMillis,
                    AuditEntry.Kind.DRAINED,
                    drained.drain(),
                    drained.origin(),
                    "drained",
                    drained.namespaces());
        }
        if (event instanceof RegistryEvent.DrainEnded ended) {
            String cause = ended.origin() == null ? "expired" : "removed";
            return ofDrain(atMillis, AuditEntry.Kind.DRAIN_ENDED, ended.drain(), ended.origin(), cause, List.of());
        }
        if (event instanceof RegistryEvent.Operated done) {
            return List.of(of(
                    atMillis,
                    AuditEntry.Kind.OPERATED,
                    done.service(),
                    done.ip(),
                    done.port(),
                    "",
                    done.origin(),
                    done.action(),
                    done.detail(),
                    0));
        }
        if (event instanceof RegistryEvent.Refused refused) {
            return List.of(of(
                            atMillis,
                            AuditEntry.Kind.REFUSED,
                            refused.service(),
                            "",
                            0,
                            "",
                            refused.origin(),
                            refused.reason(),
                            refused.action(),
                            0)
                    .about(refused.resource()));
        }
        return List.of();
    }

    private static String detail(RegistryEvent.InstanceRemoved removed) {
        String removal = removed.removal();
        if (removal == null) {
            return AuditEntry.RECORD_ONLY;
        }
        return removal.equals(removed.source().cause()) ? "" : AuditEntry.SUCCESSOR + removal;
    }

    /** Returns one entry per host, so that a search for any of them finds the drain. */
    private static List<AuditEntry> ofDrain(
            long atMillis,
            AuditEntry.Kind kind,
            Drain drain,
            @Nullable Origin origin,
            String cause,
            List<String> namespaces) {
        String start = "id=" + drain.id()
                + (drain.expiresAtMillis() == InstanceOverride.NEVER
                        ? ""
                        : " expiresAtMillis=" + drain.expiresAtMillis())
                + (namespaces.isEmpty()
                        ? ""
                        : " namespaces=" + UntrustedText.truncate(String.join(",", namespaces), NAMESPACES_MAX));
        if (drain.isOfArea()) {
            String area = drain.zone().isEmpty() ? " network=" + drain.network() : " zone=" + drain.zone();
            return List.of(of(atMillis, kind, null, "", 0, "", origin, cause, start + area, 0));
        }
        List<AuditEntry> entries = new ArrayList<>();
        List<Drain.Address> addresses = drain.distinctAddresses();
        for (String ip : drain.ips()) {
            List<Integer> ports = addresses.stream()
                    .filter(address -> address.ip().equals(ip) && address.port() != Drain.Address.ALL_PORTS)
                    .map(Drain.Address::port)
                    .toList();
            String listed = ports.isEmpty()
                    ? "all"
                    : ports.stream().map(String::valueOf).collect(Collectors.joining(","));
            String detail = start + " ports=" + listed;
            entries.add(
                    of(atMillis, kind, null, ip, ports.size() == 1 ? ports.get(0) : 0, "", origin, cause, detail, 0));
        }
        return entries;
    }

    /** Returns an entry about the node itself. */
    static AuditEntry ofNode(long atMillis, AuditEntry.Kind kind, String cause, long count) {
        return of(atMillis, kind, null, "", 0, "", null, cause, "", count);
    }

    private static AuditEntry of(
            long atMillis, AuditEntry.Kind kind, ServiceKey service, Instance instance, Source source, String detail) {
        String client = source.client().value();
        Origin origin = source.origin();
        String protocol = "";
        String address = "";
        if (origin != null) {
            protocol = origin.protocol().label();
            address = origin.address();
        } else if (HeartbeatIds.isBeat(source.client())) {
            protocol = Origin.Protocol.HTTP.label();
        } else if (!client.endsWith(PERSISTENT_SUFFIX)) {
            protocol = Origin.Protocol.GRPC.label();
            address = ConnectionIds.address(source.client());
        }
        return new AuditEntry(
                0,
                atMillis,
                kind,
                service.namespace(),
                service.group(),
                service.name(),
                instance.ip(),
                instance.port(),
                instance.cluster(),
                client,
                source.node() == null ? "" : source.node().value(),
                via(origin),
                protocol,
                address,
                user(origin),
                source.cause(),
                detail,
                0,
                "");
    }

    private static AuditEntry of(
            long atMillis,
            AuditEntry.Kind kind,
            @Nullable ServiceKey service,
            String ip,
            int port,
            String cluster,
            @Nullable Origin origin,
            String cause,
            String detail,
            long count) {
        return new AuditEntry(
                0,
                atMillis,
                kind,
                service == null ? "" : service.namespace(),
                service == null ? "" : service.group(),
                service == null ? "" : service.name(),
                ip,
                port,
                cluster,
                "",
                "",
                via(origin),
                origin == null ? "" : origin.protocol().label(),
                origin == null ? "" : origin.address(),
                user(origin),
                cause,
                detail,
                count,
                "");
    }

    private static String via(@Nullable Origin origin) {
        return origin == null || origin.via() == null ? "" : origin.via().value();
    }

    private static String user(@Nullable Origin origin) {
        return origin == null || origin.user() == null ? "" : origin.user();
    }

    /** Describes a change of an instance. Lists only the keys of changed metadata, because values can be long. */
    private static String difference(Instance before, Instance now) {
        List<String> parts = new ArrayList<>();
        if (before.healthy() != now.healthy()) {
            parts.add("healthy: " + before.healthy() + " to " + now.healthy());
        }
        if (before.enabled() != now.enabled()) {
            parts.add("enabled: " + before.enabled() + " to " + now.enabled());
        }
        if (before.weight() != now.weight()) {
            parts.add("weight: " + before.weight() + " to " + now.weight());
        }
        if (!before.metadata().equals(now.metadata())) {
            parts.add("metadata: " + String.join(" ", differing(before.metadata(), now.metadata())));
        }
        return String.join(", ", parts);
    }

    private static Set<String> differing(Map<String, String> before, Map<String, String> now) {
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(now.keySet());
        keys.removeIf(key -> Objects.equals(before.get(key), now.get(key)));
        return keys;
    }
}
