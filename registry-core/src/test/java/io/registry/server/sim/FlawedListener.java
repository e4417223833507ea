package io.registry.server.sim;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroChange;
import io.registry.distro.DistroListener;
import io.registry.distro.model.DistroRecord;
import io.registry.distro.sim.Flaws;
import io.registry.server.core.client.ClientData;

/** A replica store listener that randomly throws, before or after it applies a change. */
final class FlawedListener implements DistroListener<ServiceKey, ClientData> {

    private final DistroListener<ServiceKey, ClientData> listener;
    private final Flaws flaws;
    private long thrown;

    FlawedListener(DistroListener<ServiceKey, ClientData> listener, Flaws flaws) {
        this.listener = listener;
        this.flaws = flaws;
    }

    /** Returns how often it has thrown. */
    long thrown() {
        return thrown;
    }

    @Override
    public void changed(DistroChange<ServiceKey, ClientData> change) {
        strike();
        listener.changed(change);
        strike();
    }

    @Override
    public void onTombstone(DistroRecord<ClientData> tombstone) {
        listener.onTombstone(tombstone);
        strike();
    }

    void strike() {
        if (flaws.strikes()) {
            thrown++;
            throw new Flaws.Flaw();
        }
    }
}
