package io.registry.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * Declares metrics, one line each. The parts keep plain counters and a scrape reads them, so they need no Micrometer.
 * Tags are given as name and value in turn.
 *
 * <p><b>Threading</b>: any thread. A source is called on the thread of a scrape.
 */
public final class Meters {

    private final MeterRegistry registry;

    public Meters(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Returns the registry, for timers and for meters that come and go. It references sources only weakly. */
    public MeterRegistry registry() {
        return registry;
    }

    public void gauge(String name, Supplier<Number> source, String... tags) {
        Gauge.builder(name, source).tags(tags).register(registry);
    }

    /** Declares a gauge with a text for the {@code HELP} line. */
    public void gauge(String name, String help, Supplier<Number> source) {
        Gauge.builder(name, source).description(help).register(registry);
    }

    /** Declares a gauge whose series come and go. The result takes the tags of all present ones, each of which shows 1. */
    public Consumer<List<String[]>> flags(String name) {
        MultiGauge gauge = MultiGauge.builder(name).register(registry);
        return series -> gauge.register(
                series.stream().map(tags -> MultiGauge.Row.of(Tags.of(tags), 1)).toList());
    }

    public void bytes(String name, Supplier<Number> source) {
        Gauge.builder(name, source).baseUnit("bytes").register(registry);
    }

    /** Declares a time, which is shown in seconds. */
    public void millis(String name, Supplier<Number> source, String... tags) {
        TimeGauge.builder(name, source, TimeUnit.MILLISECONDS).tags(tags).register(registry);
    }

    public void counter(String name, DoubleSupplier source, String... tags) {
        counting(name, source).tags(tags).register(registry);
    }

    /** Declares a counter of time. */
    public void seconds(String name, DoubleSupplier source) {
        counting(name, source).baseUnit("seconds").register(registry);
    }

    /** Declares a counter for each value of a tag. */
    public void counters(String name, String tag, Map<String, LongAdder> byTagValue, String... otherTags) {
        byTagValue.forEach((value, count) ->
                counting(name, count::sum).tag(tag, value).tags(otherTags).register(registry));
    }

    /** Micrometer would let a source be collected, but it holds on to the function. */
    private FunctionCounter.Builder<?> counting(String name, DoubleSupplier source) {
        return FunctionCounter.builder(name, registry, any -> source.getAsDouble());
    }
}
