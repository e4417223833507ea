package io.registry.server.core.persistent;

import io.registry.server.core.model.config.ChunkedText;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.ForcedRefresh;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.model.config.HistoryRules;
import io.registry.server.core.model.config.Losses;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.core.model.naming.HealthCheck;
import io.registry.server.core.model.naming.OverrideTarget;
import io.registry.server.testkit.RandomText;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commands with random values in every component, found by reflection, so that a new kind or component is in them too. */
public final class RandomCommands {

    private static final List<String> TEXTS =
            List.of("", "a", "b", "c", "public", "10.0.0.1", "größer", "日本", "\n\"{}");

    private static final List<HealthCheck.Type> CHECKS = List.of(HealthCheck.Type.values());

    private static final List<ConfigVersion.Change> CHANGES = List.of(ConfigVersion.Change.values());
    private static final List<HistoryRules> RULES = List.of(HistoryRules.values());
    private static final List<ForcedRefresh> REFRESHES = List.of(ForcedRefresh.values());
    private static final List<WriteAction> ACTIONS = List.of(WriteAction.values());
    private static final List<OverrideTarget.Scope> SCOPES = List.of(OverrideTarget.Scope.values());

    private final Random random;

    /** Makes the commands that follow from a seed. */
    public RandomCommands(long seed) {
        this.random = new Random(seed);
    }

    /** Returns all kinds of commands. */
    @SuppressWarnings("unchecked")
    static List<Class<? extends PersistentCommand>> kinds() {
        return recordsOf(PersistentCommand.class)
                // The compiler chooses their order, and a seed must not depend on it.
                .sorted(Comparator.comparing(Class::getSimpleName))
                .<Class<? extends PersistentCommand>>map(kind -> (Class<? extends PersistentCommand>) kind)
                .toList();
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isRecord()
                ? Stream.of(type)
                : Arrays.stream(type.getPermittedSubclasses()).flatMap(RandomCommands::recordsOf);
    }

    /** Returns a command of a random kind. */
    public PersistentCommand next() {
        return next(kinds().get(random.nextInt(kinds().size())));
    }

    /** Returns a command of the given kind. */
    <T extends PersistentCommand> T next(Class<T> kind) {
        return record(kind);
    }

    private <T> T record(Class<T> type) {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            boolean optional = components[i].getAnnotatedType().isAnnotationPresent(Nullable.class);
            values[i] = optional && random.nextInt(3) == 0 ? null : value(types[i], components[i].getGenericType());
        }
        try {
            var constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private Object value(Class<?> type, Type generic) {
        if (type == String.class) {
            return text();
        } else if (type == ChunkedText.class) {
            return new ChunkedText(text());
        } else if (type == int.class) {
            return random.nextInt(5) == 0 ? random.nextInt() : random.nextInt(3);
        } else if (type == long.class || type == Long.class) {
            return random.nextInt(3) == 0 ? random.nextLong() : random.nextInt(3);
        } else if (type == boolean.class || type == Boolean.class) {
            return random.nextBoolean();
        } else if (type == double.class || type == Double.class) {
            return random.nextBoolean() ? random.nextInt(3) : random.nextGaussian();
        } else if (type == float.class) {
            return random.nextFloat();
        } else if (type == HealthCheck.Type.class) {
            return CHECKS.get(random.nextInt(CHECKS.size()));
        } else if (type == OverrideTarget.Scope.class) {
            return SCOPES.get(random.nextInt(SCOPES.size()));
        } else if (type == ConfigVersion.Change.class) {
            return CHANGES.get(random.nextInt(CHANGES.size()));
        } else if (type == HistoryRules.class) {
            return RULES.get(random.nextInt(RULES.size()));
        } else if (type == Precondition.Cas.class) {
            return random.nextInt(5) == 0 ? Precondition.ABSENT : Precondition.ofCasMd5(text());
        } else if (type == Precondition.Exact.class) {
            return random.nextInt(3) == 0 ? Precondition.ANY : Precondition.ofExpectedMd5(text());
        } else if (type == ForcedRefresh.class) {
            return REFRESHES.get(random.nextInt(REFRESHES.size()));
        } else if (type == WriteAction.class) {
            return ACTIONS.get(random.nextInt(ACTIONS.size()));
        } else if (type == GrayRule.class) {
            return switch (random.nextInt(3)) {
                case 0 -> new GrayRule(text(), GrayRule.Kind.ADDRESSES, "127.0.0.1,fd00::/" + random.nextInt(129));
                case 1 -> new GrayRule(text(), GrayRule.Kind.LABELS, "a=b,c&&d=" + random.nextInt(3));
                default -> new GrayRule(text(), GrayRule.Kind.PERCENT, Integer.toString(random.nextInt(100)));
            };
        } else if (type == Losses.Mark.class) {
            return new Losses.Mark(random.nextLong(), text()).plus(Set.of(text()));
        } else if (generic instanceof ParameterizedType map
                && type == Map.class
                && map.getActualTypeArguments()[0] == ConfigKey.class) {
            return Map.of(record(ConfigKey.class), value(Losses.Mark.class, Losses.Mark.class));
        } else if (type == Map.class) {
            Map<String, String> pairs = new LinkedHashMap<>();
            for (int i = random.nextInt(5); i > 0; i--) {
                pairs.put(text() + random.nextInt(20), text());
            }
            return pairs;
        } else if (type == List.class
                && generic instanceof ParameterizedType list
                && list.getActualTypeArguments()[0] instanceof Class<?> element) {
            List<Object> values = new ArrayList<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                values.add(value(element, element));
            }
            return values;
        } else if (type.isRecord()) {
            return record(type);
        }
        throw new AssertionError("no random values of " + generic);
    }

    /** Mostly one of a few, so that commands are about the same things. */
    private String text() {
        return random.nextInt(10) == 0 ? RandomText.whole(random) : TEXTS.get(random.nextInt(TEXTS.size()));
    }
}
