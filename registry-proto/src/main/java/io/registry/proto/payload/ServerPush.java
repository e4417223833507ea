package io.registry.proto.payload;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message that the server sends on the stream. */
public sealed interface ServerPush {

    /** Returns the id to echo in the acknowledgement, or null if the server sent none. */
    @Nullable
    String requestId();

    /** Calls the method of the handler that is for this kind of push. */
    void accept(Handler handler);

    /** One method for each kind of push. */
    interface Handler {

        void setupAck(SetupAck push);

        void clientDetection(ClientDetection push);

        void connectReset(ConnectReset push);

        void notifySubscriber(NotifySubscriber push);

        void notifyChange(NotifyChange push);

        /** By default the subscriber keeps the list that it has. */
        default void listWithheld(ListWithheld push) {}

        void fuzzyWatch(FuzzyWatch push);

        /** Only a client that listens to configuration needs this. */
        default void configChange(ConfigChange push) {}
    }

    /**
     * Completes the setup.
     *
     * @param requestId null with all known servers
     * @param abilities the server's abilities; unmodifiable
     */
    record SetupAck(@Nullable String requestId, Map<String, Boolean> abilities) implements ServerPush {
        @Override
        public void accept(Handler handler) {
            handler.setupAck(this);
        }
    }

    /** Probes an idle client. */
    record ClientDetection(@Nullable String requestId) implements ServerPush {
        @Override
        public void accept(Handler handler) {
            handler.clientDetection(this);
        }
    }

    /**
     * Asks the client to reconnect elsewhere.
     *
     * @param serverIp empty for any other server
     * @param serverPort that server's main (HTTP) port; empty for any other server
     */
    record ConnectReset(@Nullable String requestId, String serverIp, String serverPort) implements ServerPush {
        @Override
        public void accept(Handler handler) {
            handler.connectReset(this);
        }
    }

    /**
     * The full state of a service.
     *
     * @param service null if the server sent none
     * @param revision the base for later deltas; null if the server does not support them
     * @param emptyOnPurpose whether the list is empty because all instances were deregistered or disabled
     */
    record NotifySubscriber(
            @Nullable String requestId,
            @Nullable WireService service,
            @Nullable ViewRevision revision,
            boolean emptyOnPurpose)
            implements ServerPush {
        @Override
        public void accept(Handler handler) {
            handler.notifySubscriber(this);
        }
    }

    /**
     * A delta against the previous push for the same stream, service and filter. Apply it with {@link HostList#edited}.
     * A client without that base answers with a code other than 200, and receives the full list.
     *
     * @param base the list that it applies to
     * @param revision the resulting revision
     * @param removed ascending indexes in the base list
     * @param put ascending indexes in the resulting list, one for each host in {@code service}
     * @param count size of the resulting list
     * @param service contains only the added and changed hosts
     */
    @SuppressWarnings("ArrayRecordComponent") // read once, and never compared
    record NotifyChange(
            @Nullable String requestId,
            ViewRevision base,
            long revision,
            int[] removed,
            int[] put,
            int count,
            WireService service)
            implements ServerPush {

        public static final String TYPE = "NotifySubscriberChangeRequest";

        /** The ability that announces support for deltas. */
        public static final String ABILITY = "notifyChange";

        @Override
        public void accept(Handler handler) {
            handler.notifyChange(this);
        }
    }

    /**
     * The list of a subscription has outgrown the client's message limit, and is not pushed until it fits again. The
     * client does not acknowledge this message.
     *
     * @param message the size, the limit and the remedy
     */
    record ListWithheld(String group, String service, String message) implements ServerPush {

        public static final String TYPE = "NotifyListWithheldRequest";

        /** The ability that announces support for this message. */
        public static final String ABILITY = "notifyListWithheld";

        @Override
        public @Nullable String requestId() {
            return null;
        }

        @Override
        public void accept(Handler handler) {
            handler.listWithheld(this);
        }
    }

    /**
     * Services that started or stopped matching a watch.
     *
     * @param syncType for example {@code FUZZY_WATCH_INIT_NOTIFY}
     * @param pattern empty in a change of one service
     * @param changes unmodifiable
     */
    record FuzzyWatch(@Nullable String requestId, String syncType, String pattern, List<Change> changes)
            implements ServerPush {

        /** The end of the first list. */
        public static final String FINISHED = "FINISH_FUZZY_WATCH_INIT_NOTIFY";

        /** One service was added or removed. */
        public static final String CHANGED = "FUZZY_WATCH_RESOURCE_CHANGED";

        @Override
        public void accept(Handler handler) {
            handler.fuzzyWatch(this);
        }
    }

    /**
     * A service that was added ({@code present}) or removed.
     *
     * @param serviceKey {@code namespace@@group@@name}
     */
    record Change(String serviceKey, boolean present) {}

    /** A configuration entry was created, changed or removed. The push carries no text. */
    record ConfigChange(@Nullable String requestId, ConfigRequest.Entry entry) implements ServerPush {

        @Override
        public void accept(Handler handler) {
            handler.configChange(this);
        }
    }
}
