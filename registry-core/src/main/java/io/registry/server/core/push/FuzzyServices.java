package io.registry.server.core.push;

import io.registry.api.check.Names;
import io.registry.api.model.ServiceKey;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.service.ServiceManager;
import io.registry.server.core.service.ServiceView;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services that have instances, named {@code namespace@@group@@name}. */
public record FuzzyServices(ServiceManager services) implements FuzzyCatalog<ServiceKey> {
    /** The longest full name that a service can have. */
    private static final int NAME_MAX =
            Names.NAMESPACE_MAX + Names.GROUP_MAX + Names.SERVICE_MAX + 2 * ServiceKey.SEPARATOR.length();

    @Override
    public Kind kind() {
        return Kind.SERVICES;
    }

    @Override
    public Name name(ServiceKey key) {
        return new Name(key.namespace(), key.group(), key.name());
    }

    @Override
    public String format(ServiceKey key) {
        return key.fullName();
    }

    @Override
    public @Nullable ServiceKey parse(String text) {
        String[] parts = text.length() > NAME_MAX ? new String[0] : text.split(ServiceKey.SEPARATOR, 3);
        return parts.length < 3 ? null : services.known(new ServiceKey(parts[0], parts[1], parts[2]));
    }

    @Override
    public boolean exists(ServiceKey key) {
        ServiceView view = services.view(key);
        return view != null && view.hasInstances();
    }

    @Override
    public Stream<ServiceKey> candidates(FuzzyPattern pattern) {
        if (pattern.group().contains(FuzzyPattern.ANYTHING)) {
            return services.services(pattern.namespace()).keySet().stream();
        }
        String start = FuzzyPattern.start(pattern.name());
        return services
                .services(pattern.namespace(), pattern.group())
                .tailMap(new ServiceKey(pattern.namespace(), pattern.group(), start), true)
                .keySet()
                .stream()
                .takeWhile(service -> service.name().startsWith(start));
    }

    @Override
    public void onPresence(RegistryEvent event, BiConsumer<ServiceKey, Boolean> changed) {
        if (event instanceof RegistryEvent.ServicePresence presence) {
            changed.accept(presence.service(), presence.present());
        }
    }
}
