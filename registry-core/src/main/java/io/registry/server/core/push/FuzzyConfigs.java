package io.registry.server.core.push;

import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.model.config.ConfigChange;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.persistent.PersistentStore;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configuration entries, named {@code dataId+group+namespace}. No valid name has a character to escape. */
record FuzzyConfigs(PersistentStore store) implements FuzzyCatalog<ConfigKey> {
    /** Longer than any valid key. */
    private static final int NAME_MAX = 512;

    @Override
    public Kind kind() {
        return Kind.CONFIGURATION;
    }

    @Override
    public Name name(ConfigKey key) {
        return new Name(key.namespace(), key.group(), key.dataId());
    }

    @Override
    public String format(ConfigKey key) {
        return key.dataId() + "+" + key.group() + "+" + key.namespace();
    }

    @Override
    public @Nullable ConfigKey parse(String text) {
        String[] parts = text.length() > NAME_MAX ? new String[0] : text.split("\\+", -1);
        return parts.length == 3 ? new ConfigKey(parts[2], parts[1], parts[0]) : null;
    }

    @Override
    public boolean exists(ConfigKey key) {
        return store.state().configuration().containsKey(key);
    }

    @Override
    public boolean isGone(ConfigKey key) {
        return !exists(key) && !store.state().mayBeLost(key);
    }

    @Override
    public Stream<ConfigKey> candidates(FuzzyPattern pattern) {
        String group = FuzzyPattern.start(pattern.group());
        String dataId = group.equals(pattern.group()) ? FuzzyPattern.start(pattern.name()) : "";
        return store
                .state()
                .configuration()
                .tailMap(new ConfigKey(pattern.namespace(), group, dataId), true)
                .keySet()
                .stream()
                .takeWhile(key -> key.namespace().equals(pattern.namespace())
                        && key.group().startsWith(group)
                        && key.dataId().startsWith(dataId));
    }

    @Override
    public void onPresence(RegistryEvent event, BiConsumer<ConfigKey, Boolean> changed) {
        if (event instanceof RegistryEvent.ConfigChanged config) {
            ConfigChange change = config.change();
            boolean present = change.after().plain() != null;
            if (present != (change.before().plain() != null) || change.after().isAbsent() && isGone(change.key())) {
                changed.accept(change.key(), present);
            }
        }
    }
}
