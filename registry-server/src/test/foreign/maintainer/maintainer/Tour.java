package maintainer;

import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.Service;
import com.alibaba.nacos.api.naming.pojo.healthcheck.AbstractHealthChecker;
import com.alibaba.nacos.api.naming.pojo.maintainer.ClusterInfo;
import com.alibaba.nacos.maintainer.client.config.ConfigMaintainerFactory;
import com.alibaba.nacos.maintainer.client.config.ConfigMaintainerService;
import com.alibaba.nacos.maintainer.client.naming.NamingMaintainerFactory;
import com.alibaba.nacos.maintainer.client.naming.NamingMaintainerService;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Scanner;
import java.util.concurrent.Callable;

/**
 * Makes calls that {@link Script} leaves out, and answers with the number of wrong results. It expects one connection,
 * which publishes 127.0.7.1:80 in the service {@code live} and subscribes to that.
 */
public final class Tour {
    private static final String NS = "public";
    private static final String GROUP = "DEFAULT_GROUP";

    private static int wrong;

    public static void main(String[] args) throws Exception {
        PrintStream out = System.out;
        System.setOut(System.err);
        Properties properties = new Properties();
        properties.putAll(Map.of("serverAddr", args[0], "username", "nacos", "password", args[1]));
        NamingMaintainerService naming = NamingMaintainerFactory.createNamingMaintainerService(properties);
        ConfigMaintainerService config = ConfigMaintainerFactory.createConfigMaintainerService(properties);
        out.println("ok");
        new Scanner(System.in).nextLine();
        entries(config);
        namespaces(naming);
        clients(naming);
        services(naming);
        members(naming);
        out.println("ok " + wrong);
    }

    private static void entries(ConfigMaintainerService client) {
        is(true, () -> client.publishConfig("a", GROUP, "a: 1"));
        is(true, () -> client.updateConfigMetadata("a", GROUP, NS, "Limits", "eu,pay"));
        is("Limits", () -> client.getConfig("a", GROUP).getDesc());
        is("eu,pay", () -> client.listConfigs(NS).getPageItems().get(0).getConfigTags());
        is("a", () -> client.getConfigListByNamespace(NS).get(0).getDataId());
        is("a: 1", () ->
                client.getPreviousConfigHistoryInfo("a", GROUP, NS, client.getConfig("a", GROUP).getId()).getContent());
        is(true, () -> client.publishBetaConfig("a", GROUP, NS, "a: 2", null, null, null, null, "yaml", "127.0.7.1"));
        is("a: 2", () -> client.queryBeta("a", GROUP, NS).getContent());
        is("beta", () -> client.queryBeta("a", GROUP, NS).getGrayName());
        is(true, () -> client.stopBeta("a", GROUP, NS));
        is(true, () -> client.deleteConfig("a", GROUP, NS));
        is("ok", () -> client.setLogLevel("config-server", "INFO"));
    }

    private static void namespaces(NamingMaintainerService client) {
        is(true, () -> client.createNamespace("dev", "Dev", "first"));
        is(true, () -> client.updateNamespace("dev", "Development", "second"));
        is("second", () -> client.getNamespace("dev").getNamespaceDesc());
        is("Development", () -> client.getNamespaceList().get(1).getNamespaceShowName());
        is(true, () -> client.checkNamespaceIdExist("dev"));
        is(true, () -> client.deleteNamespace("dev"));
        is(false, () -> client.checkNamespaceIdExist("dev"));
    }

    private static void clients(NamingMaintainerService client) throws Exception {
        String id = client.getCurrentClients().keySet().iterator().next();
        is("connection", () -> client.getClientDetail(id).getClientType());
        is(80, () -> client.getPublishedServiceList(id).get(0).getPublisherInfo().getPort());
        is("live", () -> client.getSubscribeServiceList(id).get(0).getServiceName());
        is(id, () -> client.getPublishedClientList(NS, GROUP, "live", "127.0.7.1", 80).get(0).getClientId());
        is(id, () -> client.getSubscribeClientList(NS, GROUP, "live", null, 0).get(0).getClientId());
        is("live", () -> client.getSubscribers(service("live"), 1, 10, true).getPageItems().get(0).getServiceName());
        is(1, () -> client.getMetrics(false).getConnectionBasedClientCount());
        is(id, () -> client.getCurrentClients().get(id).getMetaInfo().getConnectionId());
    }

    private static void services(NamingMaintainerService client) {
        Service db = service("db");
        is("ok", () -> client.createService(db));
        db.setProtectThreshold(0.5f);
        is("ok", () -> client.updateService(db));
        is(0.5f, () -> client.getServiceDetail(db).getProtectThreshold());
        ClusterInfo cluster = new ClusterInfo();
        cluster.setClusterName("DEFAULT");
        cluster.setHealthChecker(new AbstractHealthChecker.None());
        cluster.setHealthyCheckPort(81);
        is("ok", () -> client.updateCluster(db, cluster));
        Instance one = new Instance();
        one.setIp("127.0.7.2");
        one.setPort(80);
        one.setEphemeral(false);
        is("ok", () -> client.registerInstance(db, one));
        is(81, () -> client.getServiceDetail(db).getClusterMap().get("DEFAULT").getHealthyCheckPort());
        is(1, () -> client.listServices(NS, "", "db", false, 1, 10).getPageItems().get(0).getIpCount());
        is(1, () -> client.listServicesWithDetail(NS, "", "db", 1, 10).getPageItems().get(0)
                .getClusterMap().get("DEFAULT").getHosts().size());
        updates(client, db, one);
        is("ok", () -> client.deregisterInstance(db, one));
        is("ok", () -> client.removeService(db));
    }

    private static void updates(NamingMaintainerService client, Service db, Instance one) {
        one.setWeight(2);
        is("ok", () -> client.updateInstance(db, one));
        is(2.0, () -> client.getInstanceDetail(db, one).getWeight());
        one.setWeight(3);
        is("ok", () -> client.partialUpdateInstance(db, one));
        is(3.0, () -> client.listInstances(db, "", false).get(0).getWeight());
        Map<String, String> rack = Map.of("rack", "a");
        is(1, () -> client.batchUpdateInstanceMetadata(db, List.of(one), rack).getUpdated().size());
        is(rack, () -> client.getInstanceDetail(db, one).getMetadata());
        is(1, () -> client.batchDeleteInstanceMetadata(db, List.of(one), rack).getUpdated().size());
        is(Map.of(), () -> client.getInstanceDetail(db, one).getMetadata());
        one.setHealthy(false);
        is("ok", () -> client.updateInstanceHealthStatus(db, one));
        is(false, () -> client.getInstanceDetail(db, one).isHealthy());
    }

    private static void members(NamingMaintainerService client) throws Exception {
        is(true, client::liveness);
        is(true, client::readiness);
        is("standalone", () -> client.getServerState().get("startup_mode"));
        is("127.0.0.1", () -> client.listClusterNodes("", "UP").iterator().next().getIp());
        is(1, () -> client.getClusterLoaderMetrics().getDetail().get(0).getSdkConCount());
        is("ignore", () -> client.smartReloadCluster("0.2"));
        is("ok", () -> client.reloadConnectionCount(1, null));
        is("ok", () -> client.setLogLevel("naming-push", "INFO"));
        client.updateLogLevel("core-auth", "INFO");
    }

    private static Service service(String name) {
        Service service = new Service();
        service.setName(name);
        return service;
    }

    private static void is(Object expected, Callable<?> call) {
        Object actual;
        try {
            actual = call.call();
        } catch (Exception e) {
            actual = e;
        }
        if (!expected.equals(actual)) {
            wrong++;
            System.err.println(new Throwable().getStackTrace()[1] + ": " + actual + " (expected: " + expected + ")");
        }
    }
}
