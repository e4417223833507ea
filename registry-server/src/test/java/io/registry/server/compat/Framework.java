package io.registry.server.compat;

import java.util.List;

/**
 * Providers and consumers of the service {@link #SERVICE} on one framework, set up as {@code docs/deploy.md} says. Consumers
 * connect from 127.0.0.1 and never retry a call. The caller closes each process.
 */
interface Framework {

    String SERVICE = "greeter";

    /**
     * A running provider.
     *
     * @param host as it is registered
     * @param answer what its callers get
     */
    record Provider(DrivenProcess process, String host, String answer) {}

    /**
     * Starts a provider in a zone.
     *
     * @param ip a loopback address
     * @param newer whether it also serves {@link #newerCalls}
     */
    Provider startProvider(String zone, String ip, boolean newer);

    DrivenProcess startConsumer();

    /** Returns the name of the service with its group, which no other framework shares. */
    String service();

    /** Returns the command that makes a consumer call any provider. */
    List<String> call();

    /** Returns the commands that only a newer provider answers; none if the framework does not route by version. */
    List<List<String>> newerCalls();
}
