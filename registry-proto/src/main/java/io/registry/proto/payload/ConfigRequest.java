package io.registry.proto.payload;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A configuration request. Entries are identified by namespace, group and data id. */
public sealed interface ConfigRequest extends ClientRequest {

    /**
     * The key of an entry in the client's spelling.
     *
     * @param tenant the namespace; the default one has several names, and notifications echo the client's
     */
    record Entry(String dataId, String group, String tenant) {}

    /**
     * Reads an entry.
     *
     * @param tag the variant; empty for the default
     */
    record Query(Entry entry, String tag) implements ConfigRequest {
        @Override
        public String answerType() {
            return "ConfigQueryResponse";
        }
    }

    /**
     * Creates or replaces an entry.
     *
     * @param text null if the client sent none
     * @param casMd5 the expected MD5 of the current content; empty for an unconditional write
     * @param additions further attributes, such as {@code type}
     */
    record Publish(Entry entry, @Nullable String text, String casMd5, Map<String, String> additions)
            implements ConfigRequest {
        @Override
        public String answerType() {
            return "ConfigPublishResponse";
        }

        @Override
        public String toString() {
            return "Publish[" + entry + ", ***]";
        }
    }

    /**
     * Removes an entry.
     *
     * @param tag the variant; empty for the default
     */
    record Remove(Entry entry, String tag) implements ConfigRequest {
        @Override
        public String answerType() {
            return "ConfigRemoveResponse";
        }
    }

    /**
     * Adds listeners if {@code listen} is true, otherwise removes them.
     *
     * @param compareAll whether the response is to cover the connection's other listeners too
     */
    record Listen(boolean listen, List<Known> entries, boolean compareAll) implements ConfigRequest {
        @Override
        public String answerType() {
            return "ConfigChangeBatchListenResponse";
        }
    }

    /**
     * The client's version of an entry.
     *
     * @param md5 empty if the client has no content; null if it sent no MD5
     * @param outcome what the application has made of that version, such as {@code rejected}; empty if the client does
     *     not say. Nacos and its clients know neither this nor the reason
     * @param reason may be empty
     */
    record Known(Entry entry, @Nullable String md5, String outcome, String reason) {
        /** Creates one without an outcome. */
        public Known(Entry entry, @Nullable String md5) {
            this(entry, md5, "", "");
        }
    }

    /** Watches all entries whose names match a pattern; the fields are as in {@link NamingFuzzyWatchRequest}. */
    record Watch(String pattern, Set<String> known, String watchType, boolean initializing) implements ConfigRequest {
        /** Creates a request without any field. */
        public Watch() {
            this("", Set.of(), "", false);
        }

        @Override
        public String answerType() {
            return "ConfigFuzzyWatchResponse";
        }
    }
}
