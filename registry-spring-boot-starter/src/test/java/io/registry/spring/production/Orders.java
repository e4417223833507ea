package io.registry.spring.production;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.registry.spring.InstanceMetadataCustomizer;
import io.registry.spring.RegistrationAutoConfiguration;
import io.registry.spring.RegistryClientAutoConfiguration;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** A provider that answers with its process id over HTTP and gRPC, but with an error until its runner has ended. */
@ImportAutoConfiguration({
    TomcatServletWebServerAutoConfiguration.class,
    RegistryClientAutoConfiguration.class,
    RegistrationAutoConfiguration.class
})
class Orders {

    static final MethodDescriptor<String, String> GET = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("shop.Orders/GetOrder")
            .build();

    /** Long enough that a provider always has calls in flight. */
    private static final Duration WORK = Duration.ofMillis(200);

    private volatile boolean loaded;

    public static void main(String[] arguments) throws IOException {
        SpringApplication.run(Orders.class, arguments);
        // The input ends if the test's JVM dies.
        System.in.readAllBytes();
        System.exit(0);
    }

    private static String work() {
        LockSupport.parkNanos(WORK.toNanos());
        return Long.toString(ProcessHandle.current().pid());
    }

    @Bean
    ApplicationRunner load(@Value("${loading}") Duration loading) {
        return arguments -> {
            Thread.sleep(loading.toMillis());
            loaded = true;
        };
    }

    @Bean
    HttpServlet http() {
        return new HttpServlet() {
            @Override
            protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
                response.setStatus(loaded ? 200 : 503);
                response.getWriter().print(work());
            }
        };
    }

    @Bean
    Server grpc() throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .addService(ServerServiceDefinition.builder("shop.Orders")
                        .addMethod(GET, this::answer)
                        .build())
                .build()
                .start();
    }

    private ServerCall.Listener<String> answer(ServerCall<String, String> call, Metadata headers) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onHalfClose() {
                String result = work();
                call.sendHeaders(new Metadata());
                call.sendMessage(result);
                call.close(loaded ? Status.OK : Status.FAILED_PRECONDITION, new Metadata());
            }
        };
    }

    @Bean
    InstanceMetadataCustomizer describe(Server grpc) {
        return metadata -> {
            metadata.put("grpc.port", Integer.toString(grpc.getPort()));
            metadata.put("pid", Long.toString(ProcessHandle.current().pid()));
        };
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {

        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
