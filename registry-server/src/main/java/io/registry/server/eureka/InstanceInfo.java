package io.registry.server.eureka;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An instance on the wire. Clients leave out what they like. A list must have exactly these fields and forms: Spring
 * discards the whole list if one instance has an unknown field, a bare port number or no {@code @class}.
 */
record InstanceInfo(
        @Nullable String instanceId,
        @Nullable String hostName,
        @Nullable String app,
        @Nullable String ipAddr,
        @Nullable String status,
        @Nullable String overriddenStatus,
        @Nullable Port port,
        @Nullable Port securePort,
        @Nullable Integer countryId,
        @Nullable DataCenter dataCenterInfo,
        @Nullable Lease leaseInfo,
        @Nullable Map<String, String> metadata,
        @Nullable String homePageUrl,
        @Nullable String statusPageUrl,
        @Nullable String healthCheckUrl,
        @Nullable String secureHealthCheckUrl,
        @Nullable String vipAddress,
        @Nullable String secureVipAddress,
        @Nullable String isCoordinatingDiscoveryServer,
        @Nullable String lastUpdatedTimestamp,
        @Nullable String lastDirtyTimestamp,
        @Nullable String actionType) {

    record Port(
            @JsonProperty("$") @Nullable Integer number,
            @JsonProperty("@enabled") @Nullable String enabled) {

        static Port of(int number, boolean enabled) {
            return new Port(number, String.valueOf(enabled));
        }
    }

    record DataCenter(
            @JsonProperty("@class") @Nullable String type,
            @Nullable String name) {

        static final DataCenter OWN = new DataCenter("com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "MyOwn");
    }

    record Lease(
            @Nullable Integer renewalIntervalInSecs,
            @Nullable Integer durationInSecs,
            @Nullable Long registrationTimestamp,
            @Nullable Long lastRenewalTimestamp,
            @Nullable Long evictionTimestamp,
            @Nullable Long serviceUpTimestamp) {}
}
