package io.registry.distro.task;

/** A delayed task for one key. It runs on the loop. */
@FunctionalInterface
public interface DelayTask {

    void run();

    /** Merges this pending task with a later one for the same key. By default the later one wins. */
    default DelayTask merge(DelayTask later) {
        return later;
    }
}
