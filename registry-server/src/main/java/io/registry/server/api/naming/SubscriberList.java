package io.registry.server.api.naming;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.command.SubscriberSearch;
import io.registry.server.core.member.Subscription;
import io.registry.server.core.member.SubscriptionFilter;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Pages through subscribers: one row per application and address, however many connections it has. */
public final class SubscriberList {

    static final Param.Given<Boolean> EVERYWHERE = Param.bool(
                    "aggregation", "Whether the subscribers at other members are listed too.")
            .orElse(true);

    /** The rows of a page are collected from all members before their size is known. */
    private static final int ROWS_MAX = 10_000;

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

    /** One page of rows, and the members that did not answer. */
    record Found(Page<Row> page, List<String> unreachable) {}

    public SubscriberList(SubscriberSearch search) {
        this.search = search;
    }

    /**
     * Returns the subscribers of the wanted services.
     *
     * @param everywhere whether those of the other members are wanted, too
     */
    CompletionStage<Found> page(SubscriptionFilter wanted, boolean everywhere, Paging paging) {
        Rows rows = new Rows(paging);
        return search.find(wanted, everywhere, rows).thenApply(unreachable -> new Found(rows.page(), unreachable));
    }

    /** Counts all rows, and keeps those of the page. */
    private static final class Rows implements Consumer<Subscription> {

        private final Paging paging;
        private final List<Row> kept = new ArrayList<>();
        private @Nullable Row last;
        private int total;

        Rows(Paging paging) {
            this.paging = paging;
        }

        @Override
        public void accept(Subscription subscription) {
            if (last != null && last.isAlso(subscription)) {
                return;
            }
            last = Row.of(subscription);
            if (total >= paging.offset() && kept.size() < Math.min(paging.size(), ROWS_MAX)) {
                kept.add(last);
            }
            total++;
        }

        Page<Row> page() {
            PageParams.checkItems(paging, total, ROWS_MAX);
            return paging.page(List.copyOf(kept), total);
        }
    }
}
