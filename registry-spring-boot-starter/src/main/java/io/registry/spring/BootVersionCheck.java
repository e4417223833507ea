package io.registry.spring;

import java.util.regex.Pattern;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/** Stops the start with a Spring Boot that is too old, before the starter calls a method that this version lacks. */
final class BootVersionCheck implements ApplicationListener<ApplicationStartingEvent>, Ordered {

    private static final Pattern TOO_OLD = Pattern.compile("([12]|3\\.[0-4])\\..*");

    @Override
    public void onApplicationEvent(ApplicationStartingEvent event) {
        String version = SpringBootVersion.getVersion();
        if (version != null && TOO_OLD.matcher(version).matches()) {
            throw new IllegalStateException("Spring Boot: " + version
                    + " (expected: 3.5 or later, for registry-spring-boot-starter)."
                    + " With an older version, use Spring Cloud Alibaba: see docs/nacos-clients.md");
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
