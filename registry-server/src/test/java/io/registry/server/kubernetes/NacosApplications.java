package io.registry.server.kubernetes;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** {@link Applications} on nacos-client with its defaults. */
final class NacosApplications implements Applications.Library {

    private final Properties properties = new Properties();
    private final List<Instance> batch = new ArrayList<>();
    private final ConfigService writer;
    private final NamingService gateway;

    private NacosApplications(String addresses, String password) throws NacosException {
        properties.setProperty("serverAddr", addresses);
        properties.setProperty("username", "nacos");
        properties.setProperty("password", password);
        writer = NacosFactory.createConfigService(properties);
        gateway = NacosFactory.createNamingService(properties);
    }

    /** Takes a name, the servers' addresses, the administrator's password, and for TLS the file of the authority. */
    public static void main(String[] args) throws Exception {
        // Only its log says why a publication has failed.
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        if (args.length > 3) {
            System.setProperty("nacos.remote.client.rpc.tls.enable", "true");
            System.setProperty("nacos.remote.client.rpc.tls.trustCollectionChainPath", args[3]);
            // For the login, which goes over HTTPS.
            System.setProperty("tls.enable", "true");
            System.setProperty("tls.client.authServer", "true");
            System.setProperty("tls.client.trustCertPath", args[3]);
        }
        new Applications(args[0], new NacosApplications(args[1], args[2])).run();
    }

    @Override
    public void join(String service, int port, Consumer<Set<Integer>> subscriber) throws NacosException {
        NamingService client = NacosFactory.createNamingService(properties);
        client.registerInstance(service, "127.0.0.1", port);
        client.subscribe(
                service,
                event -> subscriber.accept(((NamingEvent) event)
                        .getInstances().stream()
                                .filter(each -> each.isHealthy())
                                .map(each -> each.getPort())
                                .collect(Collectors.toSet())));
    }

    /** One client has them all. On two cores, dozens of clients that reconnect at once exceed their own timeouts. */
    @Override
    public boolean add(String service, int port, Consumer<Set<Integer>> subscriber) throws NacosException {
        Instance instance = new Instance();
        instance.setIp("127.0.0.1");
        instance.setPort(port);
        batch.add(instance);
        gateway.batchRegisterInstance(service, "DEFAULT_GROUP", List.copyOf(batch));
        return false;
    }

    @Override
    public boolean publish(String dataId) throws NacosException {
        return writer.publishConfig(dataId, Applications.GROUP, "text");
    }
}
