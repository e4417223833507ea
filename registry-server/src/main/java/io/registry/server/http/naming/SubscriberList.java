package io.registry.server.http.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.cluster.Subscription;
import io.registry.server.cluster.SubscriptionFilter;
import io.registry.server.core.command.SubscriberSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Pages through subscribers: one row per application and address, however many connections it has. */
public final class SubscriberList {

    /** The largest page, which is also the default. */
    static final int SIZE_MAX = 1000;

    private final SubscriberSearch search;

    /**
     * A subscriber of a service.
     *
     * @param clusters the cluster filter; the first if there are several
     * @param port the UDP port; 0 for a gRPC client
     * @param app the application, or empty
     */
    record Row(ServiceKey service, String clusters, String ip, int port, String agent, String app) {

        private static Row of(Subscription from) {
            return new Row(from.service(), from.clusters(), from.ip(), from.ownPort(), from.agent(), from.app());
        }

        /** Returns {@code ip:port}, or only the IP for a gRPC client. */
        public String address() {
            return port == 0 ? ip : ip + ":" + port;
        }

        private boolean isAlso(Subscription other) {
            return service.equals(other.service())
                    && ip.equals(other.ip())
                    && port == other.ownPort()
                    && app.equals(other.app())
                    && agent.equals(other.agent());
        }
    }

    /**
     * One page of rows.
     *
     * @param total the number of rows on all pages
     * @param unreachable the members that did not answer
     */
    record Page(int total, List<Row> rows, List<String> unreachable) {}

    public SubscriberList(SubscriberSearch search) {
        this.search = search;
    }

    /**
     * Returns the subscribers of the services whose group and name contain those of the given one.
     *
     * @param everywhere whether those of the other members are wanted, too
     * @param page the first is 1, and so is a smaller number
     */
    CompletionStage<Page> page(ServiceKey wanted, boolean everywhere, int page, int size) {
        int pageSize = Math.max(0, Math.min(size, SIZE_MAX));
        Rows rows = new Rows((Math.max(1, page) - 1L) * pageSize, pageSize);
        return search.find(SubscriptionFilter.containing(wanted), everywhere, rows)
                .thenApply(unreachable -> new Page(rows.total, List.copyOf(rows.kept), unreachable));
    }

    /** Counts all rows, and keeps those of the page. */
    private static final class Rows implements Consumer<Subscription> {

        private final long skipped;
        private final int max;
        private final List<Row> kept = new ArrayList<>();
        private @Nullable Row last;
        private int total;

        Rows(long skipped, int max) {
            this.skipped = skipped;
            this.max = max;
        }

        @Override
        public void accept(Subscription subscription) {
            if (last != null && last.isAlso(subscription)) {
                return;
            }
            last = Row.of(subscription);
            if (total >= skipped && kept.size() < max) {
                kept.add(last);
            }
            total++;
        }
    }
}
