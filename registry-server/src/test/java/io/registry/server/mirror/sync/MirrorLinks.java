package io.registry.server.mirror.sync;

import io.registry.server.console.AdminApi;
import io.registry.server.testkit.Await;
import io.registry.server.testkit.CutProxy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** The members' connections to the other side, as the mirror's report has them. */
public final class MirrorLinks {

    private static final Duration SPREAD_MAX = Duration.ofMinutes(2);

    private MirrorLinks() {}

    /** Waits until the members use as many of these nodes as they can and no others, and each exports everything. */
    public static void awaitSpread(AdminApi api, List<CutProxy> nodes) {
        List<String> allowed = nodes.stream().map(CutProxy::address).toList();
        Await.until("the members have spread over " + allowed, SPREAD_MAX, () -> {
            JsonNode links = api.get("admin/core/mirror").path("links");
            Set<String> servers = values(links, "server");
            Set<String> exported = values(links, "exportedInstances");
            return allowed.containsAll(servers)
                    && servers.size() == Math.min(links.size(), allowed.size())
                    && exported.size() == 1
                    && !exported.contains("0");
        });
    }

    private static Set<String> values(JsonNode links, String field) {
        return links.valueStream().map(link -> link.path(field).asString("")).collect(Collectors.toSet());
    }
}
