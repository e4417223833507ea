package io.registry.spring.internal.config;

import io.registry.spring.internal.PropertyValues;
import io.registry.spring.internal.PropertyValues.Changes;
import io.registry.spring.internal.RefreshFailure;
import io.registry.spring.internal.refresh.BeanRefresh;
import io.registry.spring.internal.refresh.ChildContexts;
import io.registry.spring.internal.refresh.KeyReads;
import io.registry.spring.internal.refresh.LiveValues;
import io.registry.spring.internal.refresh.LogLevels;
import io.registry.spring.internal.refresh.OutdatedBeans;
import io.registry.spring.internal.refresh.Trials;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertySource;

/**
 * Gives an application the new texts of some entries, all or none.
 *
 * <p><b>Threading</b>: one change at a time.
 */
final class ImportChange {

    private final Imports imports;
    private final ImportSources sources;
    private final Environments environments;
    private final KeyReads reads;
    private final ChildContexts children = new ChildContexts();
    private final OutdatedBeans outdated;
    private final Trials trials;

    /** Null without spring-cloud-context, and with {@code spring.cloud.refresh.enabled=false}. */
    private volatile @Nullable BeanRefresh beans;

    /** Called before the context has any bean. */
    ImportChange(
            Imports imports,
            ImportSources sources,
            Environments environments,
            LogLevels levels,
            ConfigurableApplicationContext context) {
        this.imports = imports;
        this.sources = sources;
        this.environments = environments;
        this.reads = new KeyReads(context);
        LiveValues handles = LiveValues.of(context.getBeanFactory());
        this.outdated = new OutdatedBeans(handles);
        this.trials = new Trials(context, handles, levels);
        if (SpringCloud.PRESENT) {
            context.addBeanFactoryPostProcessor(
                    factory -> beans = BeanRefresh.install(context, reads, levels, outdated));
        }
    }

    void adopt(ConfigurableApplicationContext child) {
        environments.adopt(child.getEnvironment());
        children.add(child);
    }

    /** Returns the monitor that keeps Spring Cloud's own refresh from running meanwhile. */
    Object monitor() {
        BeanRefresh refresh = beans;
        return refresh == null ? this : refresh.monitor();
    }

    List<String> restartNeeded() {
        BeanRefresh refresh = beans;
        if (refresh != null) {
            refresh.forgetReplaced();
        }
        return outdated.names();
    }

    /** Whether there are beans that an {@link #attempt} without texts would try again. */
    boolean isBehind() {
        BeanRefresh refresh = beans;
        return refresh != null && refresh.isBehind();
    }

    /** Returns why the application keeps its old texts; nothing if it has the new ones. */
    Optional<RefreshFailure> attempt(Map<ImportedEntry, EntryText> texts) {
        Map<ImportedEntry, ImportedEntry.State> old = new HashMap<>();
        imports.entries().forEach(entry -> old.put(entry, entry.state()));
        texts.forEach(ImportedEntry::take);
        Optional<RefreshFailure> hold;
        try {
            hold = apply(texts.keySet(), old.values());
        } catch (RuntimeException | Error e) {
            hold = Optional.of(RefreshFailure.rejected(e, true));
        }
        if (hold.isPresent()) {
            old.forEach(ImportedEntry::restore);
        }
        return hold;
    }

    private Optional<RefreshFailure> apply(Set<ImportedEntry> changed, Collection<ImportedEntry.State> old) {
        List<PropertySource<?>> before = sources.current();
        List<PropertySource<?>> after = sources.compute(before, changed);
        // Only now is it known whether the other texts still require a deleted entry.
        for (ImportedEntry entry : changed) {
            if (entry.text().isAbsent() && entry.state().required()) {
                return Optional.of(RefreshFailure.togetherWith(entry.location(), RefreshFailure.Reason.DELETED));
            }
        }
        if (old.stream()
                .flatMap(state -> state.sources().stream())
                .anyMatch(document -> ImportSources.unwraps(document, before, after))) {
            return Optional.of(new RefreshFailure(
                    RefreshFailure.Reason.REJECTED,
                    "another library rewrites imported values, which needs a restart",
                    false,
                    "rewritten-values"));
        }
        PropertyValues oldValues = PropertyValues.of(before);
        PropertyValues newValues = PropertyValues.of(after);
        Changes changes = newValues.since(oldValues);
        if (changes.keys().stream().anyMatch(key -> key.startsWith("spring.profiles."))) {
            return Optional.of(new RefreshFailure(
                    RefreshFailure.Reason.PROFILES, "spring.profiles.* changes only with a restart", false));
        }
        if (changes.keys().stream().anyMatch(key -> key.startsWith(Jasypt.SETTINGS))) {
            return Optional.of(new RefreshFailure(
                    RefreshFailure.Reason.REJECTED,
                    Jasypt.SETTINGS + "* changes only with a restart",
                    false,
                    "property=" + Jasypt.SETTINGS + "*"));
        }
        Optional<String> unreadable =
                changes.keys().stream().filter(newValues::isUnreadable).findFirst();
        if (unreadable.isPresent()) {
            return Optional.of(new RefreshFailure(
                    RefreshFailure.Reason.REJECTED,
                    "cannot read or decrypt " + unreadable.get(),
                    true,
                    "unreadable property=" + unreadable.get()));
        }
        BeanRefresh refresh = beans;
        // A lazy singleton that is first created during the change gets the new values.
        Map<String, Set<ConfigurationPropertyName>> readers = reads.readersOf(changes);
        children.addReaders(changes, readers);
        Trials.Trial trial = trials
        .new Trial(
                changes,
                () -> environments.install(before, after),
                () -> environments.install(after, before),
                refresh != null,
                !readers.getOrDefault(KeyReads.DEFINITIONS, Set.of()).isEmpty()
                        || outdated.names().contains(KeyReads.DEFINITIONS));
        if (refresh == null || (changes.isEmpty() && !refresh.isBehind())) {
            trial.forth();
        } else {
            refresh.run(trial);
        }
        trial.publish();
        readers.forEach(outdated::add);
        LogLevels.report(changes, refresh != null, outdated);
        outdated.commit(oldValues, newValues);
        return Optional.empty();
    }
}
