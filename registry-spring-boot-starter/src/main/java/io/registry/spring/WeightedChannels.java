package io.registry.spring;

import io.grpc.ManagedChannelBuilder;
import io.registry.grpc.WeightedBalancerProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;

/**
 * Gives Spring Boot's channels to {@code registry:} targets the policy that follows weights and avoids outliers, unless
 * the application has chosen one. Spring Boot's own default is {@code round_robin}.
 *
 * <p><b>Threading</b>: any thread.
 */
final class WeightedChannels<T extends ManagedChannelBuilder<T>> implements GrpcChannelBuilderCustomizer<T>, Ordered {

    /** The settings of the channel {@code default} also hold for a target that names no channel. */
    private static final String UNNAMED = "default";

    private final Environment environment;

    WeightedChannels(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void customize(String nameOrTarget, T builder) {
        String configured = setting(nameOrTarget, "target");
        String target = configured.isEmpty() ? environment.resolvePlaceholders(nameOrTarget) : configured;
        String policy = setting(configured.isEmpty() ? UNNAMED : nameOrTarget, "default.load-balancing-policy");
        if (target.startsWith("registry:") && policy.isEmpty()) {
            builder.defaultLoadBalancingPolicy(WeightedBalancerProvider.POLICY);
        }
    }

    private String setting(String channel, String name) {
        String key = "spring.grpc.client.channel." + channel + "." + name;
        return Binder.get(environment)
                .bind(ConfigurationPropertyName.adapt(key, '.'), Bindable.of(String.class))
                .orElse("");
    }

    /** The application's customizers come later, and so take precedence. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }
}
