package io.registry.server.api.config.history;

import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.audit.WriteOutcomes;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.Resource;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ChangeSets;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.http.AccessGuard;
import io.registry.server.http.AuditFilter;
import io.registry.server.http.HttpCall;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Authorizes and audits change sets.
 *
 * <p><b>Threading</b>: thread-safe. {@link #check} blocks.
 */
public record ChangeSetCalls(ConfigCalls calls, AccessPolicy policy) {

    ChangeSets sets() {
        return calls.configuration().changeSets();
    }

    /** Checks a set against all acknowledged writes. Each entry needs the permission of {@code rule}. */
    public ChangeSets.Checked check(HttpCall call, ChangeSet set, Rule rule) {
        Function<Resource, AccessPolicy.Decision> access = policy.decideEach(AccessGuard.attempt(rule, call), rule);
        call.await(calls.configuration().catchUp());
        return sets().check(
                        call.origin(),
                        set,
                        key -> access.apply(Resource.of(key)).require());
    }

    /** Writes a set, and audits it when it ends, see {@link WriteOutcomes#audited}. */
    public CompletionStage<ChangeSet.Result> apply(ChangeSets.Checked checked, Consumer<String> auditor) {
        CompletionStage<ChangeSet.Result> write = sets().apply(checked);
        return write.whenComplete((result, failure) -> {
            if (failure != null || !result.isRefused()) {
                details(checked).forEach(detail -> {
                    var unused = WriteOutcomes.audited(write, detail, auditor);
                });
            }
        });
    }

    /** One record for each changed entry, which searches and permissions go by, and one for a set of several. */
    private static List<String> details(ChangeSets.Checked checked) {
        ChangeSet.Result result = checked.result();
        WriteAction action = checked.command().context().action();
        String change = action == WriteAction.NONE ? "" : " " + AuditFilter.CHANGE + "=" + action.externalName();
        String mark = result.id() == null ? "" : " changeSet=" + result.id();
        List<String> entries = result.outcomes().stream()
                .filter(ChangeSet.Outcome::changes)
                .map(each -> each.key() + " " + each.action().name().toLowerCase(Locale.ROOT) + mark + change)
                .toList();
        if (entries.size() == 1) {
            return entries;
        }
        String set = "namespaceId=" + result.outcomes().get(0).key().namespace() + mark + " entries=" + entries.size();
        return Stream.concat(Stream.of(set + change), entries.stream()).toList();
    }
}
