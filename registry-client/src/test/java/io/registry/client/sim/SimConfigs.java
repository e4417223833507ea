package io.registry.client.sim;

import io.registry.client.cache.ConfigVersion;
import io.registry.proto.codec.Answers;
import io.registry.proto.codec.ConfigAnswers;
import io.registry.proto.envelope.OutboundEnvelope;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.ConfigRequest.Entry;
import io.registry.proto.payload.PayloadError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One server's copy of the cluster's configuration. It may lag, and knows that only if it is told. */
final class SimConfigs {

    /** A publication, or a removal if the text is null. Its place in the log serves as its time. */
    record Change(String dataId, @Nullable String text) {}

    private final List<Change> log;
    private final boolean comparesAll;
    private final Consumer<Entry> onChange;
    private final Map<String, Integer> places = new HashMap<>();
    private int applied;
    private int listenRequests;

    /** Whether it names no stale entry, as a member that knows that it lags. */
    boolean undecided;

    /** Sees each request before it is answered. It fails if this returns false. */
    Predicate<ConfigRequest> onRequest = request -> true;

    /**
     * Makes a copy that has applied nothing.
     *
     * @param log the changes of the whole cluster
     * @param comparesAll false for Nacos, which compares only the entries of a request
     */
    SimConfigs(List<Change> log, boolean comparesAll, Consumer<Entry> onChange) {
        this.comparesAll = comparesAll;
        this.log = log;
        this.onChange = onChange;
    }

    /** Applies the first {@code size} changes of the log. */
    void catchUp(int size) {
        while (applied < size) {
            String dataId = log.get(applied).dataId();
            places.put(dataId, applied++);
            onChange.accept(new Entry(dataId, "DEFAULT_GROUP", ""));
        }
    }

    int listenRequests() {
        return listenRequests;
    }

    /** Answers a connection that listens to entries with these MD5s. Writes show only after {@link #catchUp}. */
    OutboundEnvelope answer(ConfigRequest request, Map<Entry, String> listened) {
        if (!onRequest.test(request)) {
            return Answers.refusal(request.answerType(), PayloadError.SERVER_ERROR, "simulated");
        }
        if (request instanceof ConfigRequest.Query query) {
            String text = text(query.entry());
            int place = places.getOrDefault(query.entry().dataId(), 0);
            return text == null
                    ? ConfigAnswers.absent()
                    : ConfigAnswers.query(text, ConfigVersion.md5(text), "text", "", place + 1L);
        }
        if (request instanceof ConfigRequest.Listen listen) {
            return listen(listen, listened);
        }
        if (request instanceof ConfigRequest.Publish publish) {
            log.add(new Change(publish.entry().dataId(), publish.text()));
        } else if (request instanceof ConfigRequest.Remove remove) {
            log.add(new Change(remove.entry().dataId(), null));
        } else {
            return Answers.refusal(request.answerType(), PayloadError.NO_HANDLER, "not simulated");
        }
        return ConfigAnswers.done(request.answerType());
    }

    private OutboundEnvelope listen(ConfigRequest.Listen listen, Map<Entry, String> listened) {
        if (listen.entries().isEmpty()) {
            throw new IllegalStateException("a listen request without entries");
        }
        listenRequests++;
        Map<Entry, String> sent = new LinkedHashMap<>();
        listen.entries().forEach(known -> sent.put(known.entry(), String.valueOf(known.md5())));
        if (!listen.listen()) {
            listened.keySet().removeAll(sent.keySet());
            return ConfigAnswers.changed(List.of());
        }
        listened.putAll(sent);
        List<Entry> stale = new ArrayList<>();
        (comparesAll && listen.compareAll() ? listened : sent).forEach((entry, md5) -> {
            String text = text(entry);
            if (!(text == null ? "" : ConfigVersion.md5(text)).equals(md5)) {
                stale.add(entry);
            }
        });
        return undecided
                ? ConfigAnswers.changed(List.of(), List.of(), listen.compareAll() && !stale.isEmpty())
                : ConfigAnswers.changed(stale);
    }

    private @Nullable String text(Entry entry) {
        Integer place = places.get(entry.dataId());
        return place == null ? null : log.get(place).text();
    }
}
