package io.registry.server.remote;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigKey;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Tells what Nacos 3 itself keeps among its users' entries, services and accounts.
 *
 * <p>Its <i>bookkeeping</i> is leases and markers, which it rewrites by itself and which mean nothing elsewhere. The data of
 * its <i>AI registry</i> is users' MCP servers, agents, prompts and skills, which only Nacos can serve.
 */
public final class NacosOwn {

    public static final String GROUP = "nacos_internal";

    private static final String NAMESPACE = "_nacos_internal_";

    /** The user of anonymous calls to the AI registry, its role, and the roles that share one AI resource. */
    private static final Pattern ACCOUNT = Pattern.compile("__nacos_(anonymous__|anonymous_role__|vis__\\..+)");

    /** Matches group and dataId. Both count where users may have a group of that name too. */
    private static final Pattern AI_ENTRY = Pattern.compile(String.join(
            "|",
            "mcp-(server|server-versions|tools|resources)/.+-mcp-(server|versions|tools|resources)\\.json",
            "agent-version/(agent__|enc\\.|sha256\\.).+",
            "(skill_|agentspec__|prompt__)(enc|sha256)\\..+",
            "skill_.+/skill_index\\.json",
            "agentspec__.+/agentspec_index\\.json",
            "nacos-(ai-prompt|copilot)/.+"));

    /** The agents of Nacos 3.1 and 3.2 are known only by this tag. */
    private static final String AI_TAG = "nacos.internal.config=";

    private static final Set<String> AI_SERVICE_GROUPS = Set.of("mcp-endpoints", "agent-endpoints");

    private NacosOwn() {}

    private static boolean isBookkeeping(String namespace) {
        return namespace.equals(NAMESPACE);
    }

    public static boolean isBookkeeping(ConfigKey key) {
        return key.group().equals(GROUP) || isBookkeeping(key.namespace());
    }

    /** Takes the name of a user or role. */
    public static boolean isAccount(String name) {
        return ACCOUNT.matcher(name).matches();
    }

    public static boolean isAi(ConfigKey key, List<String> tags) {
        return AI_ENTRY.matcher(key.group() + "/" + key.dataId()).matches()
                || tags.stream().anyMatch(tag -> tag.startsWith(AI_TAG));
    }

    public static boolean isAi(ServiceKey key) {
        return AI_SERVICE_GROUPS.contains(key.group());
    }

    /** Each version of an MCP server is such an entry, beside others for its list of versions and its tools. */
    public static boolean isMcpServer(ConfigKey key) {
        return key.group().equals("mcp-server") && key.dataId().endsWith("-mcp-server.json");
    }
}
