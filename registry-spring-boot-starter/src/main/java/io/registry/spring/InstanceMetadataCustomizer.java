package io.registry.spring;

import java.util.Map;

/**
 * A bean that computes metadata for the application's registration. All such beans are called in their {@code Order},
 * after the web server has started and before the application registers.
 */
@FunctionalInterface
public interface InstanceMetadataCustomizer {

    /**
     * Adds, replaces or removes entries. An exception fails the start.
     *
     * @param metadata the configured entries, those that the starter adds, and the changes of earlier customizers
     */
    void customize(Map<String, String> metadata);
}
