package io.registry.spring;

import io.registry.client.Transport;
import java.time.Duration;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Further settings of the client, under the same prefix as {@link RegistryClientProperties}, whose components are
 * public API. Except for loadAtStart, the defaults describe those of the client: only what the application sets is
 * passed on.
 *
 * @param endpoint Host or host:port (8080 by default) that serves the list of servers, instead of server-addr.
 * @param endpointContextPath Path prefix at the endpoint. If empty, the context path.
 * @param endpointClusterName Name of the list at the endpoint.
 * @param contextPath HTTP path prefix of the servers; "/" for none.
 * @param transport Protocol for registration and discovery. HTTP sends heartbeats and polls.
 * @param grpcPortOffset Port for gRPC minus port for HTTP.
 * @param requestTimeout How long a request waits for its response, at least 100 ms.
 * @param redoInterval Interval between retries of registrations and subscriptions, at least 100 ms.
 * @param pushEmptyProtection Whether to keep the previous list of a service if a new one has no usable instance.
 * @param avoidOutliers Whether to avoid instances whose calls fail, or take far longer, where those of their peers do not.
 * @param zone Zone of this application, as a consumer and as a provider. If empty, spring.cloud.loadbalancer.zone.
 * @param labels Labels by which a gray release of configuration can choose this application.
 * @param cache Disk cache.
 * @param tls TLS.
 */
@ConfigurationProperties("registry.client")
record ClientOptionProperties(
        @DefaultValue("") String endpoint,
        @DefaultValue("") String endpointContextPath,
        @DefaultValue("serverlist") String endpointClusterName,
        @DefaultValue("/nacos") String contextPath,
        @DefaultValue("grpc") Transport transport,
        @DefaultValue("1000") int grpcPortOffset,
        @DefaultValue("3s") Duration requestTimeout,
        @DefaultValue("3s") Duration redoInterval,
        @DefaultValue("false") boolean pushEmptyProtection,
        @DefaultValue("true") boolean avoidOutliers,
        @DefaultValue("") String zone,
        @DefaultValue Map<String, String> labels,
        @DefaultValue Cache cache,
        @DefaultValue Tls tls) {

    /**
     * Settings of the disk cache.
     *
     * @param directory Directory of the disk cache. If empty, registry/naming in the user's home.
     * @param loadAtStart Whether to load the disk cache at start, so that lookups work without a registry.
     */
    record Cache(
            @DefaultValue("") String directory,
            @DefaultValue("true") boolean loadAtStart) {}

    /**
     * Settings of TLS.
     *
     * @param enabled Whether gRPC uses TLS; implied by the other TLS settings. HTTP uses it for https:// addresses.
     * @param trust PEM file of the trusted CA certificates. If empty, the JVM's trust store.
     * @param certificate PEM file of the client's certificate chain, for mutual TLS.
     * @param key PEM file of the client's unencrypted PKCS #8 private key.
     */
    record Tls(
            @DefaultValue("false") boolean enabled,
            @DefaultValue("") String trust,
            @DefaultValue("") String certificate,
            @DefaultValue("") String key) {}
}
