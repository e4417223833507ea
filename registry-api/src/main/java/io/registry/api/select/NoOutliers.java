package io.registry.api.select;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Ignores all calls. */
enum NoOutliers implements Outliers, Outliers.Call {
    INSTANCE;

    @Override
    public Call begin(String address) {
        return this;
    }

    @Override
    public boolean allWell() {
        return true;
    }

    @Override
    public <T> T choose(List<T> candidates, Supplier<T> draw, Function<T, String> address, ToDoubleFunction<T> weight) {
        return draw.get();
    }

    @Override
    public void succeeded() {}

    @Override
    public void failed(String cause) {}

    @Override
    public void close() {}
}
