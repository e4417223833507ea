package io.registry.api;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.listen.ConfigListener;
import io.registry.api.listen.ConfigOutcome;
import io.registry.api.listen.ListenerHandle;
import io.registry.api.model.Config;
import io.registry.api.model.ConfigSnapshot;
import io.registry.api.model.ServiceKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Reads, writes and follows the configuration entries of one namespace. An entry is named by its data id and group; a
 * blank group is the default one.
 *
 * <p>Calls fail with {@link RegistryException}. Writes are sent once: after a failure that {@linkplain
 * RegistryException#isRetryable() is retryable}, a write may or may not have taken effect.
 *
 * <p><b>Threading</b>: thread-safe. Listeners may call any method.
 */
public interface ConfigService extends AutoCloseable {

    /**
     * Reads an entry from a server. The result includes this client's own writes.
     *
     * <p>If no server can answer, this returns the last state that the client remembers, or else the {@linkplain
     * Config#fromDisk() disk copy}. It does not wait once every server has proved unreachable. For some seconds after a
     * reconnect, it also prefers that state to an answer that may be older.
     *
     * @return empty only if a server has reported that the entry does not exist, perhaps to an earlier process
     * @throws RegistryException a retryable one if no server can answer and there is no copy; another one if a server
     *     rejects the read, even if there is a copy
     */
    Optional<Config> getConfig(String dataId, String group);

    /** As {@link #getConfig(String, String)}, in the default group. */
    default Optional<Config> getConfig(String dataId) {
        return getConfig(dataId, ServiceKey.DEFAULT_GROUP);
    }

    /**
     * Keeps a text on disk as the last one that the application could use. The ordinary disk copy follows the servers,
     * also to a malformed text. Needs no server; the file is written in the background. Has no effect if the client
     * knows that the entry has been deleted since. Processes with the same cache directory share the marks.
     *
     * @param config an entry as it was read
     */
    default void markGood(Config config) {
        throw withoutGoodCopies();
    }

    /**
     * Returns what was last {@linkplain #markGood marked as good}, perhaps by an earlier process. Needs no server.
     *
     * @return empty if a server has since reported that the entry does not exist, which always counts as good
     * @throws RegistryException with {@code NOT_FOUND} if the disk holds neither
     */
    default Optional<Config> getLastGood(String dataId, String group) {
        throw withoutGoodCopies();
    }

    /**
     * Keeps what the application runs with in one file, so that a later start gets no part of a change set. It replaces
     * the snapshot that has the same application name and the same entries; nothing else changes a snapshot. Needs no
     * server; the file is written in the background.
     *
     * @param snapshot has the entries as they were read
     */
    default void saveSnapshot(ConfigSnapshot snapshot) {
        throw withoutGoodCopies();
    }

    /** Returns the last 16 snapshots of this application name at most, the newest first. Needs no server. */
    default List<ConfigSnapshot> loadSnapshots() {
        throw withoutGoodCopies();
    }

    private RegistryException withoutGoodCopies() {
        return new RegistryException(ErrorCode.UNSUPPORTED, getClass().getName() + " keeps no good copies");
    }

    /**
     * Creates an entry, or replaces it whatever it holds.
     *
     * @param text not blank
     * @param type {@code text}, {@code properties}, {@code yaml}, {@code json}, {@code xml}, {@code html} or {@code toml}
     */
    void publishConfig(String dataId, String group, String text, String type);

    /**
     * As {@link #publishConfig}, but only if the entry does not exist.
     *
     * @return false if it exists; it is unchanged then
     */
    boolean createConfig(String dataId, String group, String text, String type);

    /**
     * Replaces an entry's text if it is still the expected one, and keeps the expected type.
     *
     * <p>Servers compare and set atomically, but create an entry that is absent. This method therefore first checks that
     * the entry exists. An entry that is deleted between that check and the write is created again.
     *
     * @return false if the entry has another text or was deleted; it is unchanged then
     * @throws io.registry.api.error.RegistryException with {@code ILLEGAL_STATE} if the expected text is that of a gray
     *     release which this client is served; the entry is unchanged then
     */
    boolean replaceConfig(Config expected, String text);

    /** Removes an entry, and its texts from the disk. Succeeds if the entry does not exist. */
    void removeConfig(String dataId, String group);

    /**
     * Adds a listener, and waits until a server has acknowledged the subscription. The entry need not exist. Adding the
     * same listener again has no effect.
     *
     * <p>After a retryable failure the subscription stays, and the client goes on trying. Meanwhile the listener
     * may get the last state that a server reported, or the disk copy. A rejected subscription is removed.
     */
    void subscribe(String dataId, String group, ConfigListener listener);

    /** As {@link #subscribe(String, String, ConfigListener)}, in the default group. */
    default void subscribe(String dataId, ConfigListener listener) {
        subscribe(dataId, ServiceKey.DEFAULT_GROUP, listener);
    }

    /** As {@link #subscribe(String, String, ConfigListener)}, without blocking. Concurrent calls share requests. */
    CompletionStage<Void> subscribeAsync(String dataId, String group, ConfigListener listener);

    /**
     * As {@link #subscribe(String, String, ConfigListener)}, and returns a handle that unsubscribes. Suits a method
     * reference, which is a new object each time. If this method throws, no subscription stays.
     */
    default ListenerHandle follow(String dataId, String group, ConfigListener listener) {
        ListenerHandle handle = () -> {
            if (status().state() != ClientStatus.State.CLOSED) {
                unsubscribe(dataId, group, listener);
            }
        };
        try {
            subscribe(dataId, group, listener);
        } catch (RegistryException e) {
            if (e.isRetryable()) {
                handle.close();
            }
            throw e;
        }
        return handle;
    }

    /**
     * Removes a listener, if that very object was added. Needs no server. A call of the listener that has begun is not
     * awaited.
     */
    void unsubscribe(String dataId, String group, ConfigListener listener);

    /** As {@link #unsubscribe(String, String, ConfigListener)}, in the default group. */
    default void unsubscribe(String dataId, ConfigListener listener) {
        unsubscribe(dataId, ServiceKey.DEFAULT_GROUP, listener);
    }

    /**
     * Tells the registry what the application has made of a state that a listener of this service was given. Without this
     * call, a listener that returns has applied the state, and one that throws has rejected it. A listener that hands
     * its work to another thread reports {@link ConfigOutcome#APPLYING} before it returns, and the result later.
     *
     * <p>Needs no server and does not block. Has no effect once the listener has been given another text, or this service
     * is closed. By default it does nothing.
     *
     * @param state as the listener got it
     */
    default void reportOutcome(String dataId, String group, Optional<Config> state, ConfigOutcome outcome) {}

    /** Returns the state of the connection and of the subscriptions, which count entries here. Does not block. */
    ClientStatus status();

    /** Returns the metrics of the connection. Does not block. */
    ClientFigures figures();

    /**
     * Removes this service's listeners, and waits briefly for running calls. Unfinished and later calls fail with {@code
     * ILLEGAL_STATE}; a write that was already sent may still take effect. Closing again has no effect.
     */
    @Override
    void close();
}
