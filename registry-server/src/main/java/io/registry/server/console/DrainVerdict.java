package io.registry.server.console;

import io.registry.server.core.query.Page;
import io.registry.server.diagnostics.ApplicationNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether the wait for a drain is over.
 *
 * @param obstacle why it is not, for people; absent if it is confirmed
 */
record DrainVerdict(boolean confirmed, @Nullable String obstacle) {

    /** A member of 1.7.0 neither drains nor finds an instance that has registered its address as {@code ip}. Goes in 2.1.0. */
    record Misspelled(String member, String ip) {}

    /**
     * Decides for the whole cluster.
     *
     * @param excused the holders to which no drain can send another list
     * @param unreachable the members whose subscribers are unknown
     * @param reconnecting the members whose subscribers may be between two connections
     */
    static DrainVerdict of(
            Page<Consumers.Row> holders,
            int excused,
            List<String> unreachable,
            List<String> reconnecting,
            @Nullable Misspelled misspelled) {
        if (holders.totalCount() > excused) {
            String example = holders.pageItems().stream()
                    .findFirst()
                    .map(row -> ", such as " + ApplicationNames.withAddress(row.shownName(), row.ip()) + " for "
                            + row.service().serviceName())
                    .orElse("");
            return new DrainVerdict(false, "subscribers that have it: " + holders.totalCount() + example);
        }
        if (!unreachable.isEmpty()) {
            return new DrainVerdict(false, "no answer from the member " + unreachable.get(0));
        }
        if (!reconnecting.isEmpty()) {
            return new DrainVerdict(
                    false, "subscribers of the member " + reconnecting.get(0) + " may still be reconnecting");
        }
        if (misspelled != null) {
            return new DrainVerdict(
                    false,
                    "the member " + misspelled.member() + " is not upgraded yet, and knows the address only as "
                            + misspelled.ip());
        }
        return new DrainVerdict(true, null);
    }
}
