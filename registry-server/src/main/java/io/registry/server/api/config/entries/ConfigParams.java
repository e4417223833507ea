package io.registry.server.api.config.entries;

import io.registry.api.model.ServiceKey;
import io.registry.proto.json.TruthWords;
import io.registry.server.auth.Resource;
import io.registry.server.core.command.NodeLimits;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.Subject;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;

/** The parameters that name entries, and the resources that they stand for. Each API version accepts the others' names. */
public final class ConfigParams {
    public static final String ADMIN = "/v3/admin/cs/config";
    public static final String CONSOLE = "/v3/console/cs/config";
    public static final List<String> V3 = List.of(ADMIN, CONSOLE);

    public static final Param<String> DATA_ID = Param.text("dataId", "The name of the entry.");
    public static final Param<String> TENANT = Param.text("tenant", "The namespace; public by default.");
    public static final Param<String> NAMESPACE_ID =
            Param.text("namespaceId", "Another name for tenant. In v1 it counts only without that.");
    public static final ParamGroup<String> NAMESPACE = ParamGroup.of(ConfigParams::namespace, TENANT, NAMESPACE_ID);

    private static final Param<String> GROUP_V1 =
            Param.text("group", "The group of the entry. This or groupName is required.");
    private static final Param<String> GROUP_NAME = Param.text("groupName", "Another name for group.");
    private static final ParamGroup<String> GROUP = ParamGroup.of(
            params -> Objects.requireNonNullElse(params.either(GROUP_V1, GROUP_NAME), ""), GROUP_V1, GROUP_NAME);

    /** {@link ConfigNames} reports a missing name, after any invalid one. */
    public static final ParamGroup<ConfigKey> KEY = ParamGroup.of(
            params -> ConfigNames.key(params.get(NAMESPACE), params.get(GROUP), dataId(params)),
            DATA_ID.required(),
            GROUP,
            NAMESPACE);

    /** The named entry; a missing group or data id counts as all. */
    public static final Subject ENTRY = call -> {
        Params params = call.params();
        return Resource.of(new ConfigKey(params.get(NAMESPACE), orAll(params.get(GROUP)), orAll(dataId(params))));
    };

    /** All entries of the namespace that a call names. */
    public static final Subject ALL_ENTRIES =
            call -> Resource.entries(call.params().get(NAMESPACE));

    public static final Param.Given<Boolean> CONSISTENT = Param.bool(
                    "consistent", "If true, shows every write that any member has acknowledged. This needs a majority.")
            .orElse(false);

    public static final int IDS_MAX = 10_000;

    /** Leaves room for spaces around the digits. */
    private static final int ID_CHARS_MAX = 256;

    private static final Param<String> ID_LIST = Param.text(
                    "ids", "The ids of up to 10,000 entries as lists show them, separated by commas.")
            .large();

    /** The parameter may also be repeated. Empty if it is absent. */
    public static final ParamGroup<Set<Long>> IDS =
            ParamGroup.of(params -> ids(ID_LIST.name(), String.join(",", params.all(ID_LIST.name()))), ID_LIST);

    private ConfigParams() {}

    public static void catchUpIfAsked(HttpCall call, ConfigOperator configuration) {
        if (call.params().get(CONSISTENT)) {
            call.await(configuration.catchUp());
        }
    }

    /** Returns the cost of a scan that may first wait for the leader. */
    public static Cost costOfScan(HttpCall call) {
        return call.params().get(CONSISTENT) ? Cost.SCAN_ACROSS_MEMBERS : Cost.SCAN;
    }

    /** Reads ids that are separated by commas. */
    static Set<Long> ids(String name, String list) {
        String[] ids = list.split(",", IDS_MAX + 1);
        if (ids.length > IDS_MAX) {
            throw Params.refusal(name, "too many", "at most " + IDS_MAX);
        }
        return Arrays.stream(ids)
                .filter(id -> !id.isBlank())
                .map(id -> id(name, id))
                .collect(Collectors.toSet());
    }

    public static long id(String name, String text) {
        NodeLimits.checkText(name, text, ID_CHARS_MAX);
        try {
            return Long.parseUnsignedLong(text.strip());
        } catch (NumberFormatException e) {
            throw Params.refusal(name, text.strip(), "a whole number from 0");
        }
    }

    private static String namespace(Params params) {
        // Nacos's console adds the namespaceId of its service pages to the calls of v1, whatever their tenant.
        String named = tenantWins(params) ? params.get(TENANT) : params.either(TENANT, NAMESPACE_ID);
        if (named != null
                && params.has(NAMESPACE_ID)
                && params.get(NAMESPACE_ID) == null
                && params.dialect() != NacosDialect.V1
                && !named.equals(ServiceKey.DEFAULT_NAMESPACE)) {
            throw NAMESPACE_ID.refusal("blank, which is public", "the same as tenant, or only one of them");
        }
        return Objects.requireNonNullElse(named, ServiceKey.DEFAULT_NAMESPACE);
    }

    /** A blank tenant names the default namespace, so it wins too. */
    public static boolean tenantWins(Params params) {
        return params.dialect() == NacosDialect.V1 && params.has(TENANT);
    }

    /** Returns a parameter that selects an operation of v1. A value that is no boolean selects nothing. */
    public static Param.Given<Boolean> flag(String name, String description) {
        return Param.text(name, description)
                .map(text -> Boolean.TRUE.equals(TruthWords.read(text)))
                .orElse(false);
    }

    private static String dataId(Params params) {
        return Objects.requireNonNullElse(params.get(DATA_ID), "");
    }

    private static String orAll(String name) {
        return name.isEmpty() ? Resource.ALL : name;
    }

    /** Lists show an id as a string, which consoles send back; typed clients send a number. */
    public static final class IdReader extends ValueDeserializer<Long> {
        @Override
        public Long deserialize(JsonParser parser, DeserializationContext context) {
            return id("id", parser.getString());
        }
    }
}
