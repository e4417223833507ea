package io.registry.server.core.model.naming;

import io.registry.api.model.InstanceKey;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a service that an override applies to. Fields that the scope ignores are normalized to empty or 0.
 *
 * @param port 0..65535
 * @param cluster used only by {@link Scope#INCARNATION}; an address matches in every cluster
 */
public record OverrideTarget(Scope scope, String ip, int port, String cluster) implements Comparable<OverrideTarget> {

    public enum Scope {
        /** One instance, while its {@code ip:port} stays registered. Survives short gaps and server restarts. */
        INCARNATION,
        /** Any current or future instance at the {@code ip:port}. */
        ADDRESS,
        /** All current and future instances of the service. */
        SERVICE
    }

    public static final OverrideTarget WHOLE_SERVICE = new OverrideTarget(Scope.SERVICE, "", 0, "");

    private static final Comparator<OverrideTarget> ORDER = Comparator.comparing(OverrideTarget::scope)
            .thenComparing(OverrideTarget::ip)
            .thenComparingInt(OverrideTarget::port)
            .thenComparing(OverrideTarget::cluster);

    public OverrideTarget {
        ip = scope == Scope.SERVICE ? "" : ip;
        port = scope == Scope.SERVICE ? 0 : port;
        cluster = scope == Scope.INCARNATION ? cluster : "";
    }

    public static OverrideTarget incarnation(InstanceKey instance) {
        return new OverrideTarget(Scope.INCARNATION, instance.ip(), instance.port(), instance.cluster());
    }

    public static OverrideTarget address(String ip, int port) {
        return new OverrideTarget(Scope.ADDRESS, ip, port, "");
    }

    /** Returns the {@code ip:port} whose deregistration ends the override, or null for the wider scopes. */
    public @Nullable String lifeline() {
        return scope == Scope.INCARNATION ? ip + ":" + port : null;
    }

    @Override
    public int compareTo(OverrideTarget other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return switch (scope) {
            case INCARNATION -> ip + ":" + port + ":" + cluster;
            case ADDRESS -> ip + ":" + port;
            case SERVICE -> "all";
        };
    }
}
