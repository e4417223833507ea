package io.registry.spring;

import io.registry.spring.internal.ImportLocation;
import io.registry.spring.internal.config.ImportedEntry;
import io.registry.spring.internal.config.Imports;
import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.io.ResourceLoader;

/**
 * Turns a {@code registry:} location into its entry and those of the active profiles.
 *
 * <p>With the import in a profile's file or document, a later location also overrides the profile's entry of an earlier
 * one.
 */
final class ImportResolver implements ConfigDataLocationResolver<ImportedEntry> {

    private final ResourceLoader resources;

    ImportResolver(ResourceLoader resources) {
        this.resources = resources;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ImportLocation.PREFIX);
    }

    @Override
    public List<ImportedEntry> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        ImportLocation parsed = ImportLocation.parse(location);
        Imports imports = imports(context);
        ImportedEntry entry = imports.entry(parsed, parsed.optional());
        if (!parsed.optional() && entry.text().isAbsent() && imports.isEnabled()) {
            throw new ConfigDataLocationNotFoundException(
                    location, parsed.name() + " does not exist in " + imports.source(), null);
        }
        return List.of(entry);
    }

    @Override
    public List<ImportedEntry> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        ImportLocation parsed = ImportLocation.parse(location);
        Imports imports = imports(context);
        String extension = imports.parser().extension(parsed.dataId());
        return profiles.getAccepted().stream()
                .flatMap(profile -> parsed.ofProfile(profile, extension).stream())
                .map(derived -> imports.entry(derived, parsed.optional()))
                .toList();
    }

    private Imports imports(ConfigDataLocationResolverContext context) {
        return ImportBootstrap.imports(context, resources);
    }
}
