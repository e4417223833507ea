package io.registry.spring;

import io.registry.api.model.Instance;
import java.net.URI;
import java.util.Map;

/** A discovered instance, which announces each write to itself or to its metadata before making it. */
final class ObservedInstance extends KnownInstance {

    private final String address;
    private final double weight;
    private final Runnable beforeWrite;

    ObservedInstance(String id, String service, Instance listed, Map<String, String> metadata, Runnable beforeWrite) {
        super(id, service, listed.ip(), listed.port(), new ObservedMetadata(metadata, beforeWrite));
        this.address = listed.address();
        this.weight = listed.weight();
        this.beforeWrite = beforeWrite;
    }

    /** Returns the address in the registry's list. */
    String address() {
        return address;
    }

    /** Returns the weight in the registry's list, which is above 0. */
    double weight() {
        return weight;
    }

    @Override
    public void setInstanceId(String id) {
        beforeWrite.run();
        super.setInstanceId(id);
    }

    @Override
    public void setServiceId(String service) {
        beforeWrite.run();
        super.setServiceId(service);
    }

    @Override
    public void setHost(String host) {
        beforeWrite.run();
        super.setHost(host);
    }

    @Override
    public void setPort(int port) {
        beforeWrite.run();
        super.setPort(port);
    }

    @Override
    public void setSecure(boolean secure) {
        beforeWrite.run();
        super.setSecure(secure);
    }

    @Override
    public void setUri(URI uri) {
        beforeWrite.run();
        super.setUri(uri);
    }
}
