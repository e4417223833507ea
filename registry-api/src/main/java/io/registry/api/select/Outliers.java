package io.registry.api.select;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * What a client knows of its own calls to one service. An instance is an outlier if its calls fail, or take far longer,
 * where those of its peers do not. The client sets it aside, gives it a trial call now and then, and takes it back when
 * it works again.
 *
 * <p>An application reports its calls with {@link #begin}, and {@code selectOneHealthyInstance} then avoids outliers.
 * The other methods are for a load balancer that makes its own choice.
 *
 * <p><b>Threading</b>: any thread. No method waits for the network.
 */
public interface Outliers {

    /** One call to one instance. Only the first report of its end counts. */
    interface Call extends AutoCloseable {

        /** Reports that the instance has done its part. That includes rejecting a bad request, as with a status 4xx. */
        void succeeded();

        /**
         * Reports a fault of the instance, such as a status 5xx, a timeout or a refused connection.
         *
         * @param cause a few words for the log, without secrets
         */
        void failed(String cause);

        /** Ends the call without a result, as when its caller has cancelled it. */
        @Override
        void close();
    }

    /** Returns outliers that ignore all calls, and so avoid no instance. */
    static Outliers none() {
        return NoOutliers.INSTANCE;
    }

    /**
     * Reports that a call begins. It counts as slow once it has been open far longer than is usual for the service, so
     * report the end of a stream when its response begins.
     *
     * @param address the {@link io.registry.api.model.Instance#address()} of the called instance
     */
    Call begin(String address);

    /**
     * Returns whether no instance is set aside, and no recent call went wrong. Only then may a balancer let instances
     * take turns: an application whose every fourth call has a bug would send all of those to one instance of four.
     */
    boolean allWell();

    /**
     * Returns a candidate that is not set aside, or one that is due for a trial call. It avoids at most half of the
     * candidates, and the others keep the proportions of their weights.
     *
     * @param candidates at least one
     * @param draw returns one of the candidates, at random and in proportion to the weights
     */
    <T> T choose(List<T> candidates, Supplier<T> draw, Function<T, String> address, ToDoubleFunction<T> weight);
}
