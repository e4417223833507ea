package io.registry.server.feature;

import io.registry.distro.port.DistroClock;
import io.registry.server.audit.AuditLog;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.Core;
import io.registry.server.core.command.Operators;
import io.registry.server.core.command.Readiness;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.event.RegistryLoop;
import io.registry.server.core.member.Members;
import io.registry.server.core.persistent.PersistentLog;
import io.registry.server.core.persistent.Switches;
import io.registry.server.core.query.Discovery;
import java.util.function.LongSupplier;

/**
 * The parts of a node that its features share. Only a {@link Feature} sees this; it gives its other classes what they use.
 *
 * @param log replicates the persistent state
 * @param clock the machine's; that of the core stands still while the process is paused
 * @param nanos a monotonic clock
 */
public record NodeContext(
        Core core,
        ConfigOperator configuration,
        PersistentLog log,
        Members members,
        AccessPolicy policy,
        AuditLog audit,
        DistroClock clock,
        LongSupplier nanos,
        Threads threads) {

    /** Reads services and instances. */
    public Discovery discovery() {
        return core.discovery();
    }

    /** Changes them. */
    public Operators operators() {
        return core.operators();
    }

    public RegistryLoop loop() {
        return core.local().loop();
    }

    public Readiness readiness() {
        return core.local().readiness();
    }

    public Switches switches() {
        return core.local().switches();
    }
}
