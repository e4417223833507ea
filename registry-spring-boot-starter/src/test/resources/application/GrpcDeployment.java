package application;

import com.google.protobuf.StringValue;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.registry.api.NamingService;
import io.registry.api.model.Instance;
import io.registry.spring.Registration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerShutdownEvent;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * Replaces the providers of a service under calls, with Spring gRPC on both sides, and writes down what it sees. Each
 * application has an address, and so a client, of its own.
 */
public class GrpcDeployment {

    static final MethodDescriptor<StringValue, StringValue> WHO = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("shop.Stock/Who")
            .build();

    static final String SERVICE = System.getProperty("service");
    static final List<String> SEEN = new CopyOnWriteArrayList<>();
    static final Map<String, AtomicInteger> CALLS = new ConcurrentHashMap<>();
    static volatile NamingService naming;
    static volatile boolean over;

    /** Answers with its address. */
    @EnableAutoConfiguration
    @RestController
    static class Provider {

        @Value("${spring.grpc.server.address}")
        String address;

        volatile boolean broken;

        @GetMapping("/")
        String who() {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            return address;
        }

        /** A service may use the registration. */
        @Bean
        BindableService stock(Registration registration) {
            return () -> ServerServiceDefinition.builder("shop.Stock")
                    .addMethod(WHO, ServerCalls.asyncUnaryCall((request, response) -> {
                        response.onNext(StringValue.of(who()));
                        response.onCompleted();
                    }))
                    .build();
        }

        @Bean
        HealthIndicator db() {
            return () -> (broken ? Health.down() : Health.up()).build();
        }

        @EventListener
        void stopping(GrpcServerShutdownEvent event) {
            SEEN.add(address + " stops, listed=" + (listed(address) != null));
        }
    }

    @EnableAutoConfiguration
    static class Consumer {

        @Bean
        @LoadBalanced
        RestClient.Builder byName() {
            return RestClient.builder();
        }
    }

    public static void main(String[] arguments) throws Exception {
        int status = 1;
        try {
            deploy();
            Files.write(Path.of(arguments[0]), SEEN);
            status = 0;
        } catch (Throwable e) {
            e.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    static void deploy() throws Exception {
        ConfigurableApplicationContext consumer = SpringApplication.run(
                Consumer.class,
                "--spring.application.name=shop",
                "--spring.main.web-application-type=none",
                "--spring.grpc.client.channel.stock.target=registry:///" + SERVICE,
                "--spring.grpc.client.channel.plain.target=registry:///" + SERVICE,
                "--spring.grpc.client.channel.plain.default.load-balancing-policy=round_robin");
        naming = consumer.getBean(NamingService.class);
        GrpcChannelFactory channels = consumer.getBean(GrpcChannelFactory.class);
        Channel channel = channels.createChannel("stock");
        RestClient http = consumer.getBean(RestClient.Builder.class).build();

        ConfigurableApplicationContext web = provider("127.0.0.2", "servlet", 1);
        ConfigurableApplicationContext plain = provider("127.0.0.3", "none", 1);
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            callers.add(caller("gRPC", () -> call(channel)));
        }
        callers.add(caller("HTTP", () -> http.get().uri("http://" + SERVICE + "/").retrieve().body(String.class)));
        awaitCalls("gRPC 127.0.0.2", "gRPC 127.0.0.3", "HTTP 127.0.0.2");

        provider("127.0.0.4", "servlet", 1);
        awaitCalls("gRPC 127.0.0.4", "HTTP 127.0.0.4");
        web.close();
        Provider last = provider("127.0.0.5", "none", 9).getBean(Provider.class);
        awaitCalls("gRPC 127.0.0.5");
        plain.close();
        awaitCalls("gRPC 127.0.0.4", "gRPC 127.0.0.5", "HTTP 127.0.0.4");
        over = true;
        for (Thread caller : callers) {
            caller.join();
        }
        new TreeMap<>(CALLS).forEach((kind, count) -> SEEN.add("calls " + kind + "=" + count));

        SEEN.add("named channel: " + share(channel));
        SEEN.add("target: " + share(channels.createChannel("registry:///" + SERVICE)));
        SEEN.add("round_robin: " + share(channels.createChannel("plain")));

        last.broken = true;
        await("it is sick", () -> !listed("127.0.0.5").healthy());
        SEEN.add("sick: " + listed("127.0.0.5").metadata().get("preserved.unhealthy"));
        await("it gets no calls", () -> callsOfHeavy(channel) == 0);
    }

    static ConfigurableApplicationContext provider(String address, String type, int weight) {
        ConfigurableApplicationContext started = SpringApplication.run(
                Provider.class,
                "--spring.application.name=" + SERVICE,
                "--spring.main.web-application-type=" + type,
                "--server.port=0",
                "--server.address=" + address,
                "--spring.grpc.server.port=0",
                "--spring.grpc.server.address=" + address,
                "--registry.registration.weight=" + weight,
                "--management.endpoint.health.group.readiness.include=readinessState,db");
        await(address + " is listed", () -> listed(address) != null);
        return started;
    }

    static Instance listed(String address) {
        return naming.getAllInstances(SERVICE).stream()
                .filter(each -> each.ip().equals(address))
                .findFirst()
                .orElse(null);
    }

    static String call(Channel channel) {
        return ClientCalls.blockingUnaryCall(channel, WHO, CallOptions.DEFAULT, StringValue.getDefaultInstance())
                .getValue();
    }

    /** Says how the provider of weight 9 fares beside that of weight 1, once both are connected. */
    static String share(Channel channel) {
        await("the light one answers", () -> call(channel).equals("127.0.0.4"));
        await("the heavy one answers", () -> call(channel).equals("127.0.0.5"));
        return callsOfHeavy(channel) > 15 ? "by weight" : "in turns";
    }

    static long callsOfHeavy(Channel channel) {
        return Stream.generate(() -> call(channel)).limit(20).filter("127.0.0.5"::equals).count();
    }

    static Thread caller(String kind, Callable<String> call) {
        Thread thread = new Thread(() -> {
            while (!over) {
                try {
                    count(kind + " " + call.call()).incrementAndGet();
                } catch (Exception e) {
                    SEEN.add("failed " + kind + ": " + e);
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                }
            }
        });
        thread.start();
        return thread;
    }

    static AtomicInteger count(String kind) {
        return CALLS.computeIfAbsent(kind, any -> new AtomicInteger());
    }

    static void awaitCalls(String... kinds) {
        for (String kind : kinds) {
            int before = count(kind).get();
            await("calls of " + kind, () -> count(kind).get() >= before + 25);
        }
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("time over: " + what + ", after " + SEEN);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }
}
