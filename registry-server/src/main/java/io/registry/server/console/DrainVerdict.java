package io.registry.server.console;

import io.registry.server.core.query.Page;
import io.registry.server.diagnostics.ApplicationNames;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whether the wait for a drain is over.
 *
 * @param obstacle why it is not, for people; absent if it is confirmed
 * @param reason the same as a code: holders, emptied, unreachable or reconnecting
 * @param subject what the reason is about: an emptied service or a member
 */
record DrainVerdict(
        boolean confirmed,
        @Nullable String obstacle,
        @Nullable String reason,
        @Nullable String subject) {

    /**
     * Decides for the whole cluster.
     *
     * @param excused the holders to which no drain can send another list
     * @param isEmpty whether a service has no serving instance
     * @param unreachable the members whose subscribers are unknown
     * @param reconnecting the members whose subscribers may be between two connections
     */
    static DrainVerdict of(
            Page<Consumers.Row> holders,
            int excused,
            Predicate<ServiceName> isEmpty,
            List<String> unreachable,
            List<String> reconnecting) {
        if (holders.totalCount() > excused) {
            String count = "subscribers that have it: " + holders.totalCount();
            if (holders.pageItems().isEmpty()) {
                return new DrainVerdict(false, count, "holders", null);
            }
            Consumers.Row first = holders.pageItems().get(0);
            String service = first.service().serviceName();
            String text = count + ", such as " + ApplicationNames.withAddress(first.shownName(), first.ip()) + " for "
                    + service;
            // Those that are behind come first. The others have acknowledged all that they will get.
            return first.behindSeconds() == null && first.holds() == null && isEmpty.test(first.service())
                    ? new DrainVerdict(
                            false,
                            text + "; it may ignore the empty list, so start another instance",
                            "emptied",
                            service)
                    : new DrainVerdict(false, text, "holders", null);
        }
        if (!unreachable.isEmpty()) {
            String member = unreachable.get(0);
            return new DrainVerdict(false, "no answer from the member " + member, "unreachable", member);
        }
        if (!reconnecting.isEmpty()) {
            String member = reconnecting.get(0);
            return new DrainVerdict(
                    false,
                    "subscribers of the member " + member + " may still be reconnecting",
                    "reconnecting",
                    member);
        }
        return new DrainVerdict(true, null, null, null);
    }
}
