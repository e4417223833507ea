package io.registry.server.core.command;

/**
 * The command handlers of a node.
 *
 * @param connections for gRPC clients
 * @param instances for HTTP callers and persistent instances
 * @param router sends a command about a heartbeat instance to its owner
 * @param marks for the checks of ephemeral instances
 * @param imports for a mirror
 */
public record Operators(
        ConnectionOperator connections,
        InstanceOperator instances,
        ResponsibleRouter router,
        ServiceOperator services,
        OverrideOperator overrides,
        DrainOperator drains,
        TrafficOperator traffic,
        CheckOperator checks,
        CheckMarks marks,
        MassLossOperator losses,
        NamespaceOperator namespaces,
        SwitchOperator switches,
        ImportOperator imports) {}
