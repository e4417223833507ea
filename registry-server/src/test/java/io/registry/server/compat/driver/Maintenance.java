package io.registry.server.compat.driver;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingMaintainService;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Drives a {@code NamingMaintainService}, which is created on first use. */
@SuppressWarnings("deprecation") // Applications still use it with 3.x.
final class Maintenance {

    private final Properties properties;
    private @Nullable NamingMaintainService client;

    Maintenance(Properties properties) {
        this.properties = properties;
    }

    List<String> run(String operation, String service, String group, String value) throws NacosException {
        if (client == null) {
            client = NacosFactory.createMaintainService(properties);
        }
        switch (operation) {
            case "create" -> client.createService(service, group, Float.parseFloat(value));
            case "update" -> client.updateService(service, group, Float.parseFloat(value));
            case "update-instance" -> client.updateInstance(service, group, ClientDriver.instance(value));
            case "threshold" -> {
                return List.of(
                        String.valueOf(client.queryService(service, group).getProtectThreshold()));
            }
            case "delete" -> {
                return List.of(String.valueOf(client.deleteService(service, group)));
            }
            default -> throw new IllegalArgumentException("operation: " + operation);
        }
        return List.of();
    }
}
