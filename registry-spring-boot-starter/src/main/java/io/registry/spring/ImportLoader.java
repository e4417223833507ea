package io.registry.spring;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.config.ImportedEntry;
import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/** Hands the property sources of an entry to Spring. An absent entry has one too, which holds its place. */
final class ImportLoader implements ConfigDataLoader<ImportedEntry> {

    /** Spring makes a loader for each pass, and loads the locations of one list from the highest precedence down. */
    private final PropertyValues loaded = PropertyValues.of(List.of());

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportedEntry entry) {
        if (ImportBootstrap.isSkipped(context)) {
            // Spring Cloud's refresh would put even an empty source in the place of the real one.
            return ConfigData.EMPTY;
        }
        // Spring resolves further imports and the profiles before all sources can be checked together.
        List<ImportedEntry.Source> documents = entry.state().sources();
        for (int index = documents.size() - 1; index >= 0; index--) {
            loaded.add(documents.get(index));
        }
        loaded.checkPlaceholders();
        // The option ranks a profile's entry above the profile's files beside the importing one.
        return entry.location().profileSpecific()
                ? new ConfigData(entry.state().sources(), ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(entry.state().sources());
    }
}
