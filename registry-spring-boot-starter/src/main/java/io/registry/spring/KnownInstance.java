package io.registry.spring;

import io.registry.api.text.Hosts;
import java.util.Map;
import org.springframework.cloud.client.DefaultServiceInstance;

/** A Spring Cloud instance that reports its URI scheme. */
class KnownInstance extends DefaultServiceInstance {

    /** Encloses an IPv6 address in brackets, as URIs require. */
    KnownInstance(String id, String service, String ip, int port, Map<String, String> metadata) {
        super(id, service, Hosts.bracketed(ip), port, Boolean.parseBoolean(metadata.get(WebServers.SECURE)), metadata);
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }
}
