package io.registry.server.eureka;

import com.fasterxml.jackson.annotation.JsonAlias;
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
        @Nullable String appGroupName,
        @Nullable String ipAddr,
        @Nullable String sid,
        @Nullable String status,
        @JsonAlias("overriddenstatus") @Nullable String overriddenStatus,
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
        @Nullable String actionType,
        @Nullable String asgName) {

    record Port(
            @JsonProperty("$") @Nullable Integer number,
            @JsonProperty("@enabled") @Nullable String enabled) {

        static Port of(int number, boolean enabled) {
            return new Port(number, String.valueOf(enabled));
        }
    }

    record DataCenter(
            @JsonProperty("@class") @Nullable String type,
            @Nullable String name,
            @Nullable Map<String, String> metadata) {

        static final String AMAZON = "Amazon";
        static final String NETFLIX = "Netflix";

        /** The key in the metadata of an Amazon data center that identifies an instance without an id. */
        static final String INSTANCE_ID = "instance-id";

        static final DataCenter OWN = named("MyOwn");

        /** Clients load the class that a list names, so it is never the one that a registration gave. */
        static DataCenter named(String name) {
            return new DataCenter("com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", name, null);
        }

        static DataCenter amazon(Map<String, String> metadata) {
            return new DataCenter("com.netflix.appinfo.AmazonInfo", AMAZON, metadata);
        }
    }

    record Lease(
            @Nullable Integer renewalIntervalInSecs,
            @Nullable Integer durationInSecs,
            @Nullable Long registrationTimestamp,
            @Nullable Long lastRenewalTimestamp,
            @Nullable Long evictionTimestamp,
            @Nullable Long serviceUpTimestamp) {}
}
