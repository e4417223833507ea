package io.registry.distro.port;

/** A handle to a pending task. */
@FunctionalInterface
public interface Cancellable {

    /** Cancels the task. Has no effect if it has already run or been cancelled. */
    void cancel();
}
