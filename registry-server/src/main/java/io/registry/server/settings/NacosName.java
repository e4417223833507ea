package io.registry.server.settings;

import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of Nacos that show what a deployment was made for, or that have several names: the variable of its
 * images, and its properties from the newest version to the oldest.
 */
enum NacosName {
    SERVERS(Sign.SERVER, "NACOS_SERVERS"),
    REPLICAS(Sign.SERVER, "NACOS_REPLICAS"),
    MEMBER_LIST(Sign.IMAGE, "MEMBER_LIST"),
    OWN_IP(Sign.IMAGE, "NACOS_SERVER_IP"),
    HOST_MODE(Sign.IMAGE, "PREFER_HOST_MODE"),
    FUNCTIONS(Sign.IMAGE, "FUNCTION_MODE"),
    PORT(Sign.SERVER, "NACOS_APPLICATION_PORT", "nacos.server.main.port", "server.port"),

    CLIENT_LOGIN(Sign.SERVER, "NACOS_AUTH_ENABLE", "nacos.core.auth.enabled"),
    ADMIN_LOGIN(Sign.SERVER_3, "NACOS_AUTH_ADMIN_ENABLE", "nacos.core.auth.admin.enabled"),
    CONSOLE_LOGIN(Sign.SERVER_3, "NACOS_AUTH_CONSOLE_ENABLE", "nacos.core.auth.console.enabled"),
    LOGIN_TYPE(Sign.SERVER, "NACOS_AUTH_SYSTEM_TYPE", "nacos.plugin.auth.type", "nacos.core.auth.system.type"),
    LOGIN_LIFE(
            Sign.SERVER,
            "NACOS_AUTH_TOKEN_EXPIRE_SECONDS",
            "nacos.plugin.auth.nacos.token.expire.seconds",
            "nacos.core.auth.plugin.nacos.token.expire.seconds",
            "nacos.core.auth.default.token.expire.seconds"),
    // Nacos 2 reads these three as well, but the image of Nacos 3 does not start without them.
    TOKEN(Sign.SERVER_3, "NACOS_AUTH_TOKEN"),
    IDENTITY_KEY(Sign.SERVER_3, "NACOS_AUTH_IDENTITY_KEY"),
    IDENTITY_VALUE(Sign.SERVER_3, "NACOS_AUTH_IDENTITY_VALUE"),

    DEPLOYMENT_TYPE(Sign.SERVER_3, "NACOS_DEPLOYMENT_TYPE", "nacos.deployment.type"),
    CONSOLE_PORT(Sign.SERVER_3, "NACOS_CONSOLE_PORT", "nacos.console.port"),
    CONSOLE_PATH(Sign.VERSION_3, "NACOS_CONSOLE_CONTEXTPATH", "nacos.console.contextPath"),
    DNS(Sign.VERSION_3, "NACOS_NAMING_DNS_ENABLED", "nacos.naming.dns.enabled"),

    EMBEDDED_STORAGE(Sign.IMAGE, "EMBEDDED_STORAGE"),
    DIALECT(
            Sign.IMAGE,
            "SPRING_DATASOURCE_PLATFORM",
            "nacos.plugin.datasource-dialect.type",
            "spring.sql.init.platform",
            "spring.datasource.platform"),
    DATABASE(
            Sign.NONE,
            "MYSQL_SERVICE_DB_NAME",
            "nacos.plugin.datasource.db.url.0",
            "nacos.plugin.datasource.db.url",
            "db.url.0",
            "db.url");

    /** What the presence of a setting says about a deployment. */
    enum Sign {
        NONE,
        /** In the image, the variable shows that it was made for Nacos. */
        IMAGE,
        /**
         * The variable shows that anywhere, since only a server of Nacos reads it; the start script knows the same
         * ones. Others with that prefix also serve clients, or come from Kubernetes.
         */
        SERVER,
        /** If it was made for Nacos, the variable or a property shows that this may be Nacos 3. */
        VERSION_3,
        /** Both {@link #SERVER} and {@link #VERSION_3}. */
        SERVER_3
    }

    private final Sign sign;
    private final String variable;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> properties;

    NacosName(Sign sign, String variable, String... properties) {
        this.sign = sign;
        this.variable = variable;
        this.properties = List.of(properties);
    }

    static Stream<NacosName> with(Sign... signs) {
        return Stream.of(values()).filter(name -> List.of(signs).contains(name.sign));
    }

    String variable() {
        return variable;
    }

    List<String> properties() {
        return properties;
    }
}
