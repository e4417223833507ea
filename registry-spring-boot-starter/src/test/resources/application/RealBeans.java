package application;

import com.netflix.appinfo.ApplicationInfoManager;
import com.zaxxer.hikari.HikariDataSource;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Beans that applications commonly bind. Spring Boot adds a pool, an executor and the Eureka client. */
@EnableAutoConfiguration
public class RealBeans {

    /** Follows through its callbacks. */
    public static class Limit {
        private volatile int limit;
        private volatile String label;

        public void setLimit(int limit) {
            this.limit = limit;
        }

        @PostConstruct
        void open() {
            label = "at most " + limit;
        }

        @PreDestroy
        void forget() {
            label = null;
        }
    }

    record Checkout(Limit shop) {}

    /** Builds its pool in its callbacks. */
    public static class Archive {
        private volatile String url;
        private volatile HikariDataSource pool;

        public void setUrl(String url) {
            this.url = url;
        }

        @PostConstruct
        void open() {
            HikariDataSource opened = new HikariDataSource();
            opened.setJdbcUrl(url);
            pool = opened;
        }

        @PreDestroy
        void end() {
            pool.close();
        }
    }

    record Banner(String text) {}

    public static class Listener implements AutoCloseable {
        private final ServerSocket socket;
        private final int backlog;

        Listener(int port, int backlog) throws IOException {
            this.socket = new ServerSocket(port, backlog, InetAddress.getLoopbackAddress());
            this.backlog = backlog;
        }

        public int backlog() {
            return backlog;
        }

        public boolean accepts() throws IOException {
            try (Socket client = new Socket(socket.getInetAddress(), socket.getLocalPort());
                    Socket accepted = socket.accept()) {
                return client.isConnected() && accepted.isConnected();
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private int listenerPort;

    @Bean
    @ConfigurationProperties("shop")
    Limit shop() {
        return new Limit();
    }

    @Bean
    Checkout checkout(Limit shop) {
        return new Checkout(shop);
    }

    @Bean
    @ConfigurationProperties("archive")
    Archive archive() {
        return new Archive();
    }

    @Bean
    Banner banner(@Value("${banner}") String text) {
        return new Banner(text);
    }

    @Bean
    @ConfigurationProperties("executor")
    ThreadPoolTaskExecutor executor() {
        return new ThreadPoolTaskExecutor();
    }

    @Bean
    @ConfigurationProperties("jdk-executor")
    ThreadPoolExecutor jdkExecutor() {
        return new ThreadPoolExecutor(1, 16, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>());
    }

    @Bean
    @RefreshScope
    @ConfigurationProperties("scoped-executor")
    ThreadPoolTaskExecutor scopedExecutor() {
        return new ThreadPoolTaskExecutor();
    }

    /** As a candidate for autowiring, it would switch off Spring Boot's own pool. */
    @Bean(autowireCandidate = false)
    @RefreshScope
    @ConfigurationProperties("scoped-pool")
    HikariDataSource scopedPool() {
        return new HikariDataSource();
    }

    @Bean
    @ConfigurationProperties("cache")
    LettuceConnectionFactory cache() {
        return new LettuceConnectionFactory();
    }

    @Bean
    @RefreshScope
    Listener listener(@Value("${backlog}") int backlog) throws IOException {
        Listener listener = new Listener(listenerPort, backlog);
        listenerPort = listener.socket.getLocalPort();
        return listener;
    }

    static Connection connection(BeanFactory beans, String name) throws SQLException {
        Object bean = beans.getBean(name);
        return (bean instanceof Archive archive ? archive.pool : (DataSource) bean).getConnection();
    }

    /** Returns a line for each bean, read where the value takes effect. */
    static List<String> values(BeanFactory beans) throws Exception {
        List<String> values = new ArrayList<>();
        values.add("checkout=" + beans.getBean(Checkout.class).shop.label);
        values.add("banner=" + beans.getBean(Banner.class).text);
        values.add("listener=" + beans.getBean(Listener.class).backlog());
        for (String name : List.of("executor", "scopedExecutor", "applicationTaskExecutor")) {
            ThreadPoolExecutor pool = beans.getBean(name, ThreadPoolTaskExecutor.class).getThreadPoolExecutor();
            values.add(name + "=" + pool.getCorePoolSize() + " to " + pool.getMaximumPoolSize());
        }
        values.add("jdkExecutor=" + beans.getBean("jdkExecutor", ThreadPoolExecutor.class).getCorePoolSize());
        for (String name : List.of("dataSource", "scopedPool", "archive")) {
            try (Connection connection = connection(beans, name)) {
                values.add(name + "=" + connection.getMetaData().getURL());
            }
        }
        values.add("cache=" + beans.getBean(LettuceConnectionFactory.class).getTimeout());
        Map<String, String> metadata = beans.getBean(ApplicationInfoManager.class).getInfo().getMetadata();
        values.add("eurekaInstanceConfigBean=" + metadata.get("size"));
        List<?> levels = Stream.of("ROOT", "org.hibernate.SQL", "shop.quiet", "shop.other")
                .map(name -> ((ch.qos.logback.classic.Logger) LoggerFactory.getLogger(name)).getEffectiveLevel())
                .toList();
        values.add("levels=" + levels);
        return values;
    }
}
