package io.registry.server.cluster;

import io.registry.api.model.ServiceKey;
import io.registry.distro.DistroProtocol;
import io.registry.distro.model.ClientId;
import io.registry.distro.model.DistroRecord;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.service.ServiceManager;
import java.util.ArrayList;
import java.util.List;

/** Finds the records that publish instances of a service. On the loop only. */
final class PublishedRecords {

    private final DistroProtocol<ServiceKey, ClientData> distro;
    private final ServiceManager services;

    PublishedRecords(DistroProtocol<ServiceKey, ClientData> distro, ServiceManager services) {
        this.distro = distro;
        this.services = services;
    }

    List<DistroRecord<ClientData>> of(ServiceKey service) {
        List<DistroRecord<ClientData>> records = new ArrayList<>();
        for (ClientId client : services.publishers(service).keySet()) {
            DistroRecord<ClientData> record = distro.record(client);
            if (record != null) {
                records.add(record);
            }
        }
        return records;
    }
}
