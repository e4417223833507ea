package io.registry.benchmark.application;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import java.io.IOException;
import java.util.Properties;

/** Logs in, reads and watches an entry, registers, and looks up, with nacos-client. */
public final class NacosProgram extends Program {

    private static final int READ_MILLIS = 3000;

    public static void main(String[] args) throws IOException {
        new NacosProgram().serve();
    }

    @Override
    String start(Start start) throws NacosException {
        Properties properties = new Properties();
        properties.setProperty("serverAddr", start.servers());
        properties.setProperty("username", start.user());
        properties.setProperty("password", start.password());
        ConfigService config = NacosFactory.createConfigService(properties);
        String text = config.getConfig(start.entry(), GROUP, READ_MILLIS);
        config.addListener(start.entry(), GROUP, new AbstractListener() {
            @Override
            public void receiveConfigInfo(String now) {}
        });
        NamingService naming = NacosFactory.createNamingService(properties);
        naming.registerInstance(start.name(), start.ip(), 8080);
        return found(String.valueOf(text), naming.getAllInstances(start.provider()));
    }
}
