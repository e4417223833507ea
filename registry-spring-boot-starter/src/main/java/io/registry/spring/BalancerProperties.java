package io.registry.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of calls through Spring Cloud LoadBalancer.
 *
 * @param repeatUnsentCalls Whether to repeat a call that could not connect, once and on another instance.
 */
@ConfigurationProperties("registry.balancer")
record BalancerProperties(@DefaultValue("true") boolean repeatUnsentCalls) {}
