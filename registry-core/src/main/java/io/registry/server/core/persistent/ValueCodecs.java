package io.registry.server.core.persistent;

import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.server.codec.DecodeException;
import io.registry.server.codec.Messages;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.config.ConfigEdit;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.GrayRelease;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.HistoryMarks;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.WriteContext;
import io.registry.server.core.model.naming.ClusterConfig;
import io.registry.server.core.model.naming.Drain;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.InstanceOverride;
import io.registry.server.core.model.naming.InstancePatch;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.core.model.naming.Selector;
import io.registry.server.core.model.naming.ServiceMetadata;
import io.registry.server.core.model.naming.TrafficRule;
import io.registry.server.core.model.naming.Zone;
import io.registry.server.core.persistent.PersistentCommand.Ended;
import io.registry.server.schema.PersistentProto;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;

/** Maps the values in commands and snapshots to and from the messages of {@code persistent.proto}. */
public final class ValueCodecs {

    /** The index is the stored number: only append. */
    private static final List<HealthCheck.Type> CHECK_TYPES =
            List.of(HealthCheck.Type.TCP, HealthCheck.Type.HTTP, HealthCheck.Type.MYSQL, HealthCheck.Type.NONE);

    /** The index is the stored number: only append. */
    private static final List<OverrideTarget.Scope> SCOPES =
            List.of(OverrideTarget.Scope.INCARNATION, OverrideTarget.Scope.ADDRESS, OverrideTarget.Scope.SERVICE);

    /** The index is the stored number: only append. */
    private static final List<ConfigVersion.Change> CHANGES =
            List.of(ConfigVersion.Change.CREATED, ConfigVersion.Change.UPDATED, ConfigVersion.Change.DELETED);

    private static final List<GrayRule.Kind> GRAY_KINDS =
            List.of(GrayRule.Kind.ADDRESSES, GrayRule.Kind.LABELS, GrayRule.Kind.PERCENT);
    private static final List<HistoryRules> RULES = List.of(HistoryRules.LEVEL_3, HistoryRules.LEVEL_5);

    private ValueCodecs() {}

    public static PersistentProto.ServiceKey toMessage(ServiceKey key) {
        return PersistentProto.ServiceKey.newBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setName(key.name())
                .build();
    }

    public static ServiceKey fromMessage(PersistentProto.ServiceKey key) {
        return new ServiceKey(key.getNamespace(), key.getGroup(), key.getName());
    }

    public static PersistentProto.Instance toMessage(Instance instance) {
        return PersistentProto.Instance.newBuilder()
                .setId(instance.id())
                .setIp(instance.ip())
                .setPort(instance.port())
                .setWeight(instance.weight())
                .setHealthy(instance.healthy())
                .setEnabled(instance.enabled())
                .setEphemeral(instance.ephemeral())
                .setCluster(instance.cluster())
                .addAllMetadata(toPairs(instance.metadata()))
                .setService(instance.service())
                .build();
    }

    public static Instance fromMessage(PersistentProto.Instance instance) {
        return new Instance(
                instance.getId(),
                instance.getIp(),
                instance.getPort(),
                instance.getWeight(),
                instance.getHealthy(),
                instance.getEnabled(),
                instance.getEphemeral(),
                instance.getCluster(),
                fromPairs(instance.getMetadataList()),
                instance.getService());
    }

    static PersistentProto.InstanceKey toMessage(InstanceKey key) {
        return PersistentProto.InstanceKey.newBuilder()
                .setIp(key.ip())
                .setPort(key.port())
                .setCluster(key.cluster())
                .build();
    }

    static InstanceKey fromMessage(PersistentProto.InstanceKey key) {
        return new InstanceKey(key.getIp(), key.getPort(), key.getCluster());
    }

    static PersistentProto.ServiceMetadata toMessage(ServiceMetadata service) {
        return PersistentProto.ServiceMetadata.newBuilder()
                .setEphemeral(service.ephemeral())
                .setProtectThreshold(service.protectThreshold())
                .addAllMetadata(toPairs(service.metadata()))
                .setSelector(toMessage(service.selector()))
                .build();
    }

    static ServiceMetadata fromMessage(PersistentProto.ServiceMetadata service) {
        return new ServiceMetadata(
                service.getEphemeral(),
                (float) service.getProtectThreshold(),
                fromPairs(service.getMetadataList()),
                fromMessage(service.getSelector()));
    }

    private static PersistentProto.Selector toMessage(Selector selector) {
        return PersistentProto.Selector.newBuilder()
                .setType(selector.type())
                .setExpression(selector.expression())
                .build();
    }

    private static Selector fromMessage(PersistentProto.Selector selector) {
        return new Selector(selector.getType(), selector.getExpression());
    }

    static PersistentProto.ClusterConfig toMessage(ClusterConfig config) {
        return PersistentProto.ClusterConfig.newBuilder()
                .setCheckPort(config.checkPort())
                .setUseInstancePort(config.useInstancePort())
                .setCheck(toMessage(config.check()))
                .addAllMetadata(toPairs(config.metadata()))
                .build();
    }

    static ClusterConfig fromMessage(PersistentProto.ClusterConfig config) {
        return new ClusterConfig(
                config.getCheckPort(),
                config.getUseInstancePort(),
                fromMessage(config.getCheck()),
                fromPairs(config.getMetadataList()));
    }

    private static PersistentProto.HealthCheck toMessage(HealthCheck check) {
        return PersistentProto.HealthCheck.newBuilder()
                .setType(CHECK_TYPES.indexOf(check.type()))
                .setPath(check.path())
                .setHeaders(check.headers())
                .setExpectedCode(check.expectedCode())
                .build();
    }

    private static HealthCheck fromMessage(PersistentProto.HealthCheck check) {
        return new HealthCheck(
                Messages.constant("kind of check", CHECK_TYPES, check.getType()),
                check.getPath(),
                check.getHeaders(),
                check.getExpectedCode());
    }

    static PersistentProto.OverrideTarget toMessage(OverrideTarget target) {
        return PersistentProto.OverrideTarget.newBuilder()
                .setScope(SCOPES.indexOf(target.scope()))
                .setIp(target.ip())
                .setPort(target.port())
                .setCluster(target.cluster())
                .build();
    }

    static OverrideTarget fromMessage(PersistentProto.OverrideTarget target) {
        return new OverrideTarget(
                Messages.constant("scope of an override", SCOPES, target.getScope()),
                target.getIp(),
                target.getPort(),
                target.getCluster());
    }

    static PersistentProto.InstanceOverride toMessage(InstanceOverride override) {
        var out = PersistentProto.InstanceOverride.newBuilder()
                .addAllMetadata(toPairs(override.metadata()))
                .setSetAtMillis(override.setAtMillis())
                .setExpiresAtMillis(override.expiresAtMillis());
        if (override.weight() != null) {
            out.setWeight(override.weight());
        }
        if (override.enabled() != null) {
            out.setEnabled(override.enabled());
        }
        return out.build();
    }

    static InstanceOverride fromMessage(PersistentProto.InstanceOverride override) {
        return new InstanceOverride(
                override.hasWeight() ? override.getWeight() : null,
                override.hasEnabled() ? override.getEnabled() : null,
                fromPairs(override.getMetadataList()),
                override.getSetAtMillis(),
                override.getExpiresAtMillis());
    }

    static PersistentProto.InstancePatch toMessage(InstancePatch patch) {
        var out = PersistentProto.InstancePatch.newBuilder();
        if (patch.weight() != null) {
            out.setWeight(patch.weight());
        }
        if (patch.enabled() != null) {
            out.setEnabled(patch.enabled());
        }
        if (patch.metadata() != null) {
            out.setMetadata(PersistentProto.Metadata.newBuilder().addAllPairs(toPairs(patch.metadata())));
        }
        return out.build();
    }

    static InstancePatch fromMessage(PersistentProto.InstancePatch patch) {
        return new InstancePatch(
                patch.hasWeight() ? patch.getWeight() : null,
                patch.hasEnabled() ? patch.getEnabled() : null,
                patch.hasMetadata() ? fromPairs(patch.getMetadata().getPairsList()) : null);
    }

    static PersistentProto.Ended toMessage(Ended ended) {
        return PersistentProto.Ended.newBuilder()
                .setTarget(toMessage(ended.target()))
                .setSetAtMillis(ended.setAtMillis())
                .build();
    }

    static Ended fromMessage(PersistentProto.Ended ended) {
        return new Ended(fromMessage(ended.getTarget()), ended.getSetAtMillis());
    }

    static PersistentProto.Namespace toMessage(Namespace namespace) {
        return PersistentProto.Namespace.newBuilder()
                .setId(namespace.id())
                .setName(namespace.name())
                .setDescription(namespace.description())
                .build();
    }

    static Namespace fromMessage(PersistentProto.Namespace namespace) {
        return new Namespace(namespace.getId(), namespace.getName(), namespace.getDescription());
    }

    static PersistentProto.Account toMessage(Account account) {
        var out = PersistentProto.Account.newBuilder().setName(account.name()).setPasswordHash(account.passwordHash());
        account.roles()
                .forEach(role -> out.addRoles(PersistentProto.Role.newBuilder().setName(role)));
        if (account.external() != null) {
            out.setExternal(toMessage(account.external()));
        }
        return out.build();
    }

    static Account fromMessage(PersistentProto.Account account) {
        return new Account(
                account.getName(),
                account.getPasswordHash(),
                account.getRolesList().stream()
                        .map(PersistentProto.Role::getName)
                        .toList(),
                account.hasExternal() ? fromMessage(account.getExternal()) : null);
    }

    static PersistentProto.External toMessage(Account.External external) {
        return PersistentProto.External.newBuilder()
                .setSource(external.source())
                .setId(external.id())
                .addAllGroupRoles(external.groupRoles())
                .build();
    }

    static Account.External fromMessage(PersistentProto.External external) {
        return new Account.External(external.getSource(), external.getId(), external.getGroupRolesList());
    }

    static PersistentProto.ApiToken toMessage(ApiToken token) {
        return PersistentProto.ApiToken.newBuilder()
                .setId(token.id())
                .setUser(token.user())
                .setName(token.name())
                .setHash(token.hash())
                .setReadOnly(token.readOnly())
                .setCreatedAtMillis(token.createdAtMillis())
                .setExpiresAtMillis(token.expiresAtMillis())
                .setLastUsedMillis(token.lastUsedMillis())
                .build();
    }

    static ApiToken fromMessage(PersistentProto.ApiToken token) {
        return new ApiToken(
                token.getId(),
                token.getUser(),
                token.getName(),
                token.getHash(),
                token.getReadOnly(),
                token.getCreatedAtMillis(),
                token.getExpiresAtMillis(),
                token.getLastUsedMillis());
    }

    static PersistentProto.Permission toMessage(Permission permission) {
        return PersistentProto.Permission.newBuilder()
                .setRole(permission.role())
                .setResource(permission.resource())
                .setAction(permission.action())
                .build();
    }

    static Permission fromMessage(PersistentProto.Permission permission) {
        return new Permission(permission.getRole(), permission.getResource(), permission.getAction());
    }

    static PersistentProto.SigningKey toMessage(SigningKey key) {
        return PersistentProto.SigningKey.newBuilder()
                .setId(key.id())
                .setSecret(key.secret())
                .setCreatedAtMillis(key.createdAtMillis())
                .setValidUntilMillis(key.validUntilMillis())
                .build();
    }

    static SigningKey fromMessage(PersistentProto.SigningKey key) {
        return new SigningKey(key.getId(), key.getSecret(), key.getCreatedAtMillis(), key.getValidUntilMillis());
    }

    static PersistentProto.ConfigKey toMessage(ConfigKey key) {
        return PersistentProto.ConfigKey.newBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setDataId(key.dataId())
                .build();
    }

    static ConfigKey fromMessage(PersistentProto.ConfigKey key) {
        return new ConfigKey(key.getNamespace(), key.getGroup(), key.getDataId());
    }

    static PersistentProto.ConfigEntry toMessage(ConfigEntry entry) {
        var out = PersistentProto.ConfigEntry.newBuilder()
                .setText(entry.text())
                .setMd5(entry.md5())
                .setType(entry.type())
                .setEncryptedDataKey(entry.encryptedDataKey())
                .setApplication(entry.application())
                .setCreatedMillis(entry.createdMillis())
                .setChangedMillis(entry.changedMillis())
                .setWriteId(entry.writeId())
                .setDescription(entry.description())
                .addAllTags(entry.tags());
        if (entry.id() != ConfigEntry.idOf(entry.writeId())) {
            out.setId(entry.id());
        }
        return out.build();
    }

    static ConfigEntry fromMessage(PersistentProto.ConfigEntry entry) {
        return new ConfigEntry(
                entry.getText(),
                entry.getMd5(),
                entry.getType(),
                entry.getEncryptedDataKey(),
                entry.getApplication(),
                entry.getCreatedMillis(),
                entry.getChangedMillis(),
                entry.getWriteId(),
                entry.getDescription(),
                entry.getTagsList(),
                entry.hasId() ? entry.getId() : ConfigEntry.idOf(entry.getWriteId()));
    }

    static PersistentProto.ConfigEdit toMessage(ConfigEdit edit) {
        var out = PersistentProto.ConfigEdit.newBuilder()
                .setText(edit.text())
                .setMd5(edit.md5())
                .setEncryptedDataKey(edit.encryptedDataKey())
                .setDefaultApplication(edit.defaultApplication());
        if (edit.type() != null) {
            out.setType(edit.type());
        }
        if (edit.application() != null) {
            out.setApplication(edit.application());
        }
        if (edit.description() != null) {
            out.setDescription(edit.description());
        }
        if (edit.tags() != null) {
            out.setTags(PersistentProto.Tags.newBuilder().addAllTags(edit.tags()));
        }
        return out.build();
    }

    static ConfigEdit fromMessage(PersistentProto.ConfigEdit edit) {
        return new ConfigEdit(
                edit.getText(),
                edit.getMd5(),
                edit.hasType() ? edit.getType() : null,
                edit.getEncryptedDataKey(),
                edit.hasApplication() ? edit.getApplication() : null,
                edit.getDefaultApplication(),
                edit.hasDescription() ? edit.getDescription() : null,
                edit.hasTags() ? List.copyOf(edit.getTags().getTagsList()) : null);
    }

    static PersistentProto.Stamp toMessage(WriteContext stamp) {
        return PersistentProto.Stamp.newBuilder()
                .setUser(stamp.user())
                .setAddress(stamp.address())
                .setAtMillis(stamp.atMillis())
                .setWriteId(stamp.writeId())
                .setVersionsMax(stamp.versionsMax())
                .setBytesMax(stamp.bytesMax())
                .setRules(toMessage(stamp.rules()))
                .setMessage(stamp.message())
                .build();
    }

    static WriteContext fromMessage(PersistentProto.Stamp stamp) {
        return new WriteContext(
                stamp.getUser(),
                stamp.getAddress(),
                stamp.getAtMillis(),
                stamp.getWriteId(),
                stamp.getVersionsMax(),
                stamp.getBytesMax(),
                rules(stamp.getRules()),
                stamp.getMessage());
    }

    static int toMessage(HistoryRules rules) {
        return RULES.indexOf(rules);
    }

    static HistoryRules rules(int number) {
        return Messages.constant("rules of the history", RULES, number);
    }

    static PersistentProto.ConfigVersion toMessage(ConfigVersion version) {
        var out = PersistentProto.ConfigVersion.newBuilder()
                .setId(version.id())
                .setKey(toMessage(version.key()))
                .setChange(CHANGES.indexOf(version.change()))
                .setEntry(toMessage(version.entry()))
                .setUser(version.user())
                .setAddress(version.address())
                .setAtMillis(version.atMillis())
                .setMessage(version.message());
        if (version.gray() != null) {
            out.setGray(toMessage(version.gray()));
        }
        return out.build();
    }

    static ConfigVersion fromMessage(PersistentProto.ConfigVersion version) {
        return new ConfigVersion(
                version.getId(),
                fromMessage(version.getKey()),
                Messages.constant("kind of change", CHANGES, version.getChange()),
                fromMessage(version.getEntry()),
                version.getUser(),
                version.getAddress(),
                version.getAtMillis(),
                version.getMessage(),
                version.hasGray() ? fromMessage(version.getGray()) : null);
    }

    static PersistentProto.GrayRule toMessage(GrayRule rule) {
        return PersistentProto.GrayRule.newBuilder()
                .setName(rule.name())
                .setKind(GRAY_KINDS.indexOf(rule.kind()))
                .setExpression(rule.expression())
                .build();
    }

    static GrayRule fromMessage(PersistentProto.GrayRule rule) {
        GrayRule.Kind kind = Messages.constant("kind of gray rule", GRAY_KINDS, rule.getKind());
        try {
            return new GrayRule(rule.getName(), kind, rule.getExpression());
        } catch (IllegalArgumentException e) {
            throw new DecodeException("gray rule: " + e.getMessage());
        }
    }

    static PersistentProto.GrayRelease toMessage(ConfigKey key, GrayRelease release) {
        return PersistentProto.GrayRelease.newBuilder()
                .setKey(toMessage(key))
                .setRule(toMessage(release.rule()))
                .setEntry(toMessage(release.entry()))
                .build();
    }

    static GrayRelease fromMessage(PersistentProto.GrayRelease release) {
        return new GrayRelease(fromMessage(release.getRule()), fromMessage(release.getEntry()));
    }

    static PersistentProto.HistoryMarks toMessage(HistoryMarks marks) {
        var out = PersistentProto.HistoryMarks.newBuilder()
                .setLastId(marks.lastId())
                .setSinceMillis(marks.sinceMillis());
        marks.forgotten()
                .forEach((namespace, at) -> out.addForgotten(PersistentProto.ForgottenDeletion.newBuilder()
                        .setNamespace(namespace)
                        .setAtMillis(at)));
        return out.build();
    }

    static HistoryMarks fromMessage(PersistentProto.HistoryMarks marks) {
        TreePMap<String, Long> forgotten = TreePMap.empty();
        for (PersistentProto.ForgottenDeletion each : marks.getForgottenList()) {
            forgotten = forgotten.plus(each.getNamespace(), each.getAtMillis());
        }
        return new HistoryMarks(marks.getLastId(), marks.getSinceMillis(), forgotten);
    }

    static PersistentProto.Drain toMessage(Drain drain) {
        return PersistentProto.Drain.newBuilder()
                .setId(drain.id())
                .addAllAddresses(
                        drain.addresses().stream().map(ValueCodecs::toMessage).toList())
                .setExpiresAtMillis(drain.expiresAtMillis())
                .setNetwork(drain.network())
                .setZone(drain.zone())
                .build();
    }

    static Drain fromMessage(PersistentProto.Drain drain) {
        return new Drain(
                drain.getId(),
                drain.getAddressesList().stream().map(ValueCodecs::fromMessage).toList(),
                drain.getExpiresAtMillis(),
                drain.getNetwork(),
                drain.getZone());
    }

    private static PersistentProto.Address toMessage(Drain.Address address) {
        return PersistentProto.Address.newBuilder()
                .setIp(address.ip())
                .setPort(address.port())
                .build();
    }

    private static Drain.Address fromMessage(PersistentProto.Address address) {
        return new Drain.Address(address.getIp(), address.getPort());
    }

    static List<PersistentProto.Pair> toPairs(Map<String, String> map) {
        List<PersistentProto.Pair> pairs = new ArrayList<>(map.size());
        map.forEach((key, value) -> pairs.add(toPair(key, value)));
        return pairs;
    }

    static PersistentProto.Pair toPair(String key, String value) {
        return PersistentProto.Pair.newBuilder().setKey(key).setValue(value).build();
    }

    static Map<String, String> fromPairs(List<PersistentProto.Pair> pairs) {
        Map<String, String> map = new LinkedHashMap<>();
        pairs.forEach(pair -> map.put(pair.getKey(), pair.getValue()));
        return map;
    }

    static PersistentProto.ImportMark toMessage(ImportMark mark) {
        return PersistentProto.ImportMark.newBuilder()
                .setItem(mark.item())
                .setRemote(mark.remote())
                .setFingerprint(mark.fingerprint())
                .build();
    }

    static ImportMark fromMessage(PersistentProto.ImportMark mark) {
        return new ImportMark(mark.getItem(), mark.getRemote(), mark.getFingerprint());
    }

    static PersistentProto.Zone toMessage(Zone zone) {
        return PersistentProto.Zone.newBuilder()
                .setName(zone.name())
                .addAllNetworks(zone.networks())
                .build();
    }

    static Zone fromMessage(PersistentProto.Zone zone) {
        return new Zone(zone.getName(), zone.getNetworksList());
    }

    static PersistentProto.TrafficRule toMessage(ServiceKey scope, TrafficRule rule) {
        return PersistentProto.TrafficRule.newBuilder()
                .setScope(toMessage(scope))
                .setNearby(rule.nearby())
                .setMinInstances(rule.minInstances())
                .setMinPercent(rule.minPercent())
                .setWarmUpSeconds(rule.warmUpSeconds())
                .build();
    }

    static TrafficRule fromMessage(PersistentProto.TrafficRule rule) {
        return new TrafficRule(rule.getNearby(), rule.getMinInstances(), rule.getMinPercent(), rule.getWarmUpSeconds());
    }
}
