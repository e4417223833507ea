package io.registry.spring;

import feign.Capability;
import feign.Client;

/** Repeats a call of OpenFeign that could not connect. It is public only because Feign calls it by reflection. */
public final class RepeatingFeignCapability implements Capability {

    private final BalancerProperties settings;

    RepeatingFeignCapability(BalancerProperties settings) {
        this.settings = settings;
    }

    @Override
    public Client enrich(Client client) {
        return (request, options) -> new Attempts(settings).run(() -> client.execute(request, options));
    }
}
