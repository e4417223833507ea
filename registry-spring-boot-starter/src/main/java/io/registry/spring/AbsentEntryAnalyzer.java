package io.registry.spring;

import io.registry.spring.internal.ImportLocation;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/** Reports an absent entry with its namespace and servers. It precedes Spring Boot's analyzer, which drops that message. */
@Order(0)
final class AbsentEntryAnalyzer extends AbstractFailureAnalyzer<ConfigDataLocationNotFoundException> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable failure, ConfigDataLocationNotFoundException cause) {
        return cause.getLocation().hasPrefix(ImportLocation.PREFIX)
                ? new FailureAnalysis(
                        cause.getMessage(),
                        "Check registry.client.namespace, which takes the id of a namespace and not its name, and the group and"
                                + " data id in spring.config.import. Publish the entry if it is missing. Only if the"
                                + " application can run without it, write optional:" + cause.getLocation() + ".",
                        cause)
                : null;
    }
}
