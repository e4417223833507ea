package io.registry.server.eureka;

import io.registry.api.check.Names;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.PreservedMetadata;
import io.registry.api.model.ServiceKey;
import io.registry.proto.json.TruthWords;
import io.registry.server.core.client.MirrorIds;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.eureka.InstanceInfo.DataCenter;
import io.registry.server.eureka.InstanceInfo.Lease;
import io.registry.server.eureka.InstanceInfo.Port;
import io.registry.server.http.Params;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Eureka instance as it is stored. {@link ListedInstance} maps in the other direction.
 *
 * @param instance as registered: rewriting the instance that consumers see would make a drain permanent
 */
record Registration(ServiceKey service, Instance instance) {

    /** Eureka's defaults. */
    private static final int INTERVAL_SECONDS = 30;

    private static final int DURATION_SECONDS = 90;

    private static final String USUAL_SID = "na";

    /** Twice what all metadata may have by default, which is where a list of vips is stored. */
    private static final int VIPS_CHARS_MAX = 2 * Names.METADATA_MAX;

    private static final String SERVICE_NAME = "a service name of up to " + Names.SERVICE_MAX
            + " characters, without white space, Chinese characters, @@ or a leading @;"
            + " in Spring, set eureka.instance.appname";

    /** What cannot arrive as a segment of a path. */
    private static final Pattern UNROUTABLE = Pattern.compile("^\\.|[/\\\\;\\p{Cntrl}]");

    /**
     * Maps what a client sent.
     *
     * @param application the one that the path names
     * @throws RegistryException if a field is invalid
     */
    static Registration of(Scope scope, String application, InstanceInfo info) {
        String app = required("app", info.app());
        if (!Scope.application(app).equals(application)) {
            throw refusal("app", app, application + ", as in the path");
        }
        String hostName = required("hostName", info.hostName());
        String host = address(hostName, info.ipAddr());
        Map<String, String> amazon = amazonMetadata(info.dataCenterInfo());
        String id = Stream.of(info.instanceId(), amazon.get(DataCenter.INSTANCE_ID))
                .filter(each -> !isBlank(each))
                .findFirst()
                .orElse(hostName);
        if (UNROUTABLE.matcher(id).find()) {
            throw refusal("instanceId", id, "no dot at the start, and no / \\ ; or control character");
        }
        NodeLimits.checkText("instance.vipAddress", info.vipAddress(), VIPS_CHARS_MAX);
        NodeLimits.checkText("instance.secureVipAddress", info.secureVipAddress(), VIPS_CHARS_MAX);
        String name = serviceName(app, info.vipAddress());
        if (Names.formatService(name) != null) {
            throw refusal("app", app, SERVICE_NAME);
        }

        Map<String, String> metadata = new LinkedHashMap<>();
        putAll(
                info.metadata(),
                key -> StoredFields.isReserved(key) ? StoredFields.RESERVED_PREFIX + key : key,
                metadata);
        int port = putPorts(info, metadata);
        putLease(info.leaseInfo(), metadata);
        putDirty(info.lastDirtyTimestamp(), metadata);
        putUnless(host, StoredFields.IP, info.ipAddr(), metadata);
        putUnless(name, StoredFields.VIP, info.vipAddress(), metadata);
        putUnless(name, StoredFields.SECURE_VIP, info.secureVipAddress(), metadata);
        putUnless("", StoredFields.HOME_PAGE, info.homePageUrl(), metadata);
        putUnless("", StoredFields.STATUS_PAGE, info.statusPageUrl(), metadata);
        putUnless("", StoredFields.HEALTH_CHECK, info.healthCheckUrl(), metadata);
        putUnless("", StoredFields.SECURE_HEALTH_CHECK, info.secureHealthCheckUrl(), metadata);
        putUnless("", StoredFields.APP_GROUP, info.appGroupName(), metadata);
        putUnless("", StoredFields.ASG, info.asgName(), metadata);
        putUnless(USUAL_SID, StoredFields.SID, info.sid(), metadata);
        putUnless(
                String.valueOf(StoredFields.USUAL_COUNTRY),
                StoredFields.COUNTRY,
                Objects.toString(info.countryId(), ""),
                metadata);
        putUnless("", StoredFields.DATA_CENTER, dataCenterName(info.dataCenterInfo()), metadata);
        putAll(amazon, key -> StoredFields.AMAZON_PREFIX + key, metadata);
        Status status = info.status() == null ? Status.UP : status("status", info.status());
        Instance instance =
                Instance.builder(host, port).id(id).metadata(metadata).build();
        if (MirrorIds.isCopy(instance)) {
            throw refusal("instanceId", id, "another start than mirror:, which marks the copies of a mirror");
        }
        return new Registration(scope.service(name), instance).withStatus(status, sentOverride(info));
    }

    /** Returns the names besides its own application under which clients find it. */
    Stream<String> otherVips() {
        String application = Scope.application(service.name());
        return Stream.of(StoredFields.VIP, StoredFields.SECURE_VIP)
                .flatMap(key -> StoredFields.vips(instance.metadata().getOrDefault(key, service.name())))
                .filter(vip -> !Scope.application(vip).equals(application))
                .distinct();
    }

    Status ownStatus() {
        return StoredFields.ownStatus(instance.metadata());
    }

    @Nullable
    Status override() {
        return StoredFields.override(instance.metadata());
    }

    /** Returns when the client last changed its data, or -1 if it did not say. */
    long dirty() {
        return StoredFields.dirty(instance.metadata());
    }

    boolean replaces(Registration other) {
        return service.equals(other.service) && instance.address().equals(other.instance.address());
    }

    /** The status decides {@code enabled}, not the health, which the next heartbeat would restore. */
    Registration withStatus(Status own, @Nullable Status override) {
        Map<String, String> metadata = new LinkedHashMap<>(instance.metadata());
        metadata.put(StoredFields.STATUS, own.name());
        if (override == null) {
            metadata.remove(StoredFields.OVERRIDE);
        } else {
            metadata.put(StoredFields.OVERRIDE, override.name());
        }
        return with(metadata);
    }

    /** Adds or replaces metadata, and rejects a key that is not the client's. */
    Registration withMetadata(Map<String, String> changes) {
        Map<String, String> metadata = new LinkedHashMap<>(instance.metadata());
        changes.forEach((key, value) -> {
            if (StoredFields.isReserved(key)) {
                throw Params.refusal(key, value, "a key other than secure, @class, eureka.* and preserved.*");
            }
            metadata.put(key, value);
        });
        return with(metadata);
    }

    private Registration with(Map<String, String> metadata) {
        boolean up = StoredFields.status(metadata) == Status.UP;
        return new Registration(
                service, instance.with(instance.weight(), up, metadata).withHealthy(true));
    }

    /** Spring's vip is the application's name as it is written, which is what Nacos consumers ask for. */
    private static String serviceName(String app, @Nullable String vips) {
        String application = Scope.application(app);
        return Stream.concat(StoredFields.vips(Objects.toString(vips, "")), Stream.of(app.toLowerCase(Locale.ROOT)))
                .filter(name -> Scope.application(name).equals(application))
                .findFirst()
                .orElse(app);
    }

    /** {@code UNKNOWN} stands for none, and {@code UP} would change nothing. */
    private static @Nullable Status sentOverride(InstanceInfo info) {
        Status sent = status("overriddenStatus", info.overriddenStatus());
        return sent == Status.UNKNOWN || sent == Status.UP ? null : sent;
    }

    private static Status status(String field, @Nullable String text) {
        return text == null || text.isBlank() ? Status.UNKNOWN : Status.parse("instance." + field, text);
    }

    /** Returns null for {@code MyOwn}, and for any name that would make Java's clients discard a list. */
    private static @Nullable String dataCenterName(@Nullable DataCenter center) {
        return Stream.of(DataCenter.AMAZON, DataCenter.NETFLIX)
                .filter(name -> center != null && name.equalsIgnoreCase(center.name()))
                .findFirst()
                .orElse(null);
    }

    /** No other kind of data center has metadata. */
    private static Map<String, String> amazonMetadata(@Nullable DataCenter center) {
        return center != null && DataCenter.AMAZON.equals(dataCenterName(center))
                ? Objects.requireNonNullElse(center.metadata(), Map.of())
                : Map.of();
    }

    /** Clients send the name of their computer, which may be any text. Then only {@code ipAddr} can be called. */
    private static String address(String hostName, @Nullable String ipAddr) {
        if (isAddress(hostName)) {
            return hostName;
        }
        if (ipAddr != null && isAddress(ipAddr)) {
            return ipAddr;
        }
        throw refusal(
                "hostName",
                hostName,
                "a host name or an IP address of up to " + Names.IP_MAX + " characters, here or in ipAddr");
    }

    private static boolean isAddress(String text) {
        try {
            Names.checkAddress(text);
            return true;
        } catch (RegistryException e) {
            return false;
        }
    }

    /** Returns the port that consumers call. */
    private static int putPorts(InstanceInfo info, Map<String, String> metadata) {
        Port plain = info.port();
        Port secure = info.securePort();
        if (secure != null && isEnabled("securePort", secure, false)) {
            metadata.put(StoredFields.SECURE, "true");
            int called = number("securePort", secure);
            if (plain != null && isEnabled("port", plain, true)) {
                metadata.put(StoredFields.OTHER_PORT, String.valueOf(number("port", plain)));
            } else if (hasOtherNumber(plain, called)) {
                metadata.put(StoredFields.DISABLED_PORT, String.valueOf(number("port", plain)));
            }
            return called;
        }
        if (plain != null && !isEnabled("port", plain, true)) {
            metadata.put(StoredFields.DISABLED_PORT, String.valueOf(number("port", plain)));
        }
        if (hasOtherNumber(secure, StoredFields.USUAL_SECURE_PORT)) {
            metadata.put(StoredFields.OTHER_PORT, String.valueOf(number("securePort", secure)));
        }
        return number("port", plain);
    }

    /** Nobody calls a disabled port, so an invalid number counts as none. */
    private static boolean hasOtherNumber(@Nullable Port disabled, int usual) {
        Integer number = disabled == null ? null : disabled.number();
        return number != null && number != usual && Names.formatPort(number) == null;
    }

    private static boolean isEnabled(String field, Port port, boolean otherwise) {
        if (port.enabled() == null) {
            return otherwise;
        }
        if (port.enabled().isBlank()) {
            return false;
        }
        Boolean enabled = TruthWords.read(port.enabled());
        if (enabled == null) {
            throw refusal(field + ".@enabled", port.enabled(), "true or false");
        }
        return enabled;
    }

    private static int number(String field, @Nullable Port port) {
        Integer number = port == null ? null : port.number();
        if (number == null || number < 0 || number > StoredFields.PORT_MAX) {
            throw refusal(field + ".$", Objects.toString(number, "absent"), "0 to " + StoredFields.PORT_MAX);
        }
        return number;
    }

    /** One late heartbeat must not make an instance unhealthy. Like Eureka, we remove it after two durations. */
    private static void putLease(@Nullable Lease lease, Map<String, String> metadata) {
        long intervalMillis = millis(lease == null ? null : lease.renewalIntervalInSecs(), INTERVAL_SECONDS);
        long durationMillis = millis(lease == null ? null : lease.durationInSecs(), DURATION_SECONDS);
        long timeoutMillis = Math.max(durationMillis, 2 * intervalMillis);
        metadata.put(PreservedMetadata.HEART_BEAT_INTERVAL, String.valueOf(intervalMillis));
        metadata.put(PreservedMetadata.HEART_BEAT_TIMEOUT, String.valueOf(timeoutMillis));
        metadata.put(PreservedMetadata.IP_DELETE_TIMEOUT, String.valueOf(2 * timeoutMillis));
        if (durationMillis != timeoutMillis) {
            metadata.put(StoredFields.DURATION, String.valueOf(durationMillis / 1_000));
        }
    }

    /** To Eureka's clients a time of 0 or less means the default. */
    private static long millis(@Nullable Integer seconds, int otherwise) {
        return 1_000L * (seconds == null || seconds <= 0 ? otherwise : seconds);
    }

    /** Eureka takes any text too. One that is no time counts as absent. */
    private static void putDirty(@Nullable String timestamp, Map<String, String> metadata) {
        if (timestamp != null && StoredFields.natural(timestamp) >= 0) {
            metadata.put(StoredFields.DIRTY, timestamp);
        }
    }

    private static void putAll(
            @Nullable Map<String, String> sent, UnaryOperator<String> storedKey, Map<String, String> metadata) {
        Objects.requireNonNullElse(sent, Map.<String, String>of()).forEach((key, value) -> {
            if (!StoredFields.isVoid(key)) {
                metadata.put(storedKey.apply(key), value);
            }
        });
    }

    private static void putUnless(String derived, String key, @Nullable String value, Map<String, String> metadata) {
        if (value != null && !value.isBlank() && !value.equals(derived)) {
            metadata.put(key, value);
        }
    }

    private static boolean isBlank(@Nullable String text) {
        return text == null || text.isBlank();
    }

    private static String required(String field, @Nullable String value) {
        if (value == null || value.isBlank()) {
            throw refusal(field, "absent", "a value");
        }
        return value;
    }

    private static RegistryException refusal(String field, String value, String expected) {
        return Params.refusal("instance." + field, value, expected);
    }
}
