package io.registry.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.registry.api.NamingService;
import io.registry.client.metrics.NamingServiceMetrics;
import io.registry.spring.internal.config.ImportStatus;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/** Provides the client's meters. Spring Boot binds them to every meter registry. */
@AutoConfiguration(after = RegistryClientAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnSingleCandidate(NamingService.class)
public class MetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    NamingServiceMetrics registryNamingServiceMetrics(NamingService naming) {
        return new NamingServiceMetrics(naming);
    }

    @Bean
    ImportMetrics registryImportMetrics(ObjectProvider<ImportStatus> imports) {
        return new ImportMetrics(imports);
    }
}
