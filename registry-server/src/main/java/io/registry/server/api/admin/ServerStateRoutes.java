package io.registry.server.api.admin;

import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Routes;
import io.registry.server.http.V1Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The server description that consoles request. Most values are constants that mirror Nacos's defaults. */
final class ServerStateRoutes {

    private static final String STATE = "Describes the server to Nacos's consoles.";
    private static final String ANNOUNCEMENT = "Returns an empty announcement for Nacos's consoles.";

    private final Map<String, @Nullable String> state;

    /**
     * Creates the routes.
     *
     * @param access whether clients have to log in
     */
    ServerStateRoutes(NodeInfo self, boolean access, boolean standalone) {
        this.state = values(self, access, standalone);
    }

    void addTo(Routes routes) {
        routes.under(List.of("/v1/console/server", "/v3/console/server"), Access.OPEN)
                .get("/state", bareStateOperation());
        routes.under("/v3/admin/core", Access.OPEN).get("/state", stateOperation());
        routes.under("/v1/console/server", Access.ANY_USER)
                .get("/announcement", announcementV1Operation().costing(Cost.SMALL));
        routes.under("/v3/console/server", Access.ANY_USER)
                .get("/announcement", announcementV3Operation().costing(Cost.SMALL))
                .get("/guide", guideOperation().costing(Cost.SMALL));
    }

    private Operation bareStateOperation() {
        return Operation.of(STATE, call -> RecordJson.bare(state)).returnsBare(Map.class, String.class, Object.class);
    }

    private Operation stateOperation() {
        return Operation.of(STATE, call -> RecordJson.success(state)).returns(Map.class, String.class, Object.class);
    }

    private static Operation announcementV1Operation() {
        return Operation.of(ANNOUNCEMENT, call -> V1Result.success("")).returnsBare(V1Result.class, String.class);
    }

    private static Operation announcementV3Operation() {
        return Operation.of(ANNOUNCEMENT, call -> RecordJson.success("")).returns(String.class);
    }

    private static Operation guideOperation() {
        return Operation.of("Returns an empty guide for Nacos's consoles.", call -> RecordJson.success(""))
                .returns(String.class);
    }

    private static Map<String, @Nullable String> values(NodeInfo self, boolean access, boolean standalone) {
        Map<String, @Nullable String> values = new LinkedHashMap<>();
        values.put("version", NodeInfo.PROTOCOL_VERSION);
        values.put("startup_mode", standalone ? "standalone" : "cluster");
        values.put("function_mode", null);
        values.put("server_port", Integer.toString(self.port()));
        values.put("auth_enabled", Boolean.toString(access));
        values.put("auth_system_type", "nacos");
        values.put("auth_admin_request", "false");
        values.put("login_page_enabled", "false");
        values.put("console_ui_enabled", "false");
        values.put("datasource_platform", "");
        values.put("plugin_datasource_log_enabled", "false");
        values.put("config_retention_days", "30");
        values.put("defaultMaxSize", "102400");
        values.put("defaultMaxAggrSize", "1024");
        values.put("defaultMaxAggrCount", "10000");
        values.put("defaultGroupQuota", "200");
        values.put("defaultClusterQuota", "100000");
        values.put("maxContent", "10485760");
        values.put("maxHealthCheckFailCount", "12");
        values.put("isHealthCheck", "true");
        values.put("isManageCapacity", "true");
        values.put("isCapacityLimitCheck", "false");
        values.put("notifyConnectTimeout", "100");
        values.put("notifySocketTimeout", "200");
        return values;
    }
}
