package io.registry.server.api.config;

import io.registry.api.error.ErrorCode;
import io.registry.server.api.config.Healing.Step;
import io.registry.server.api.config.Healing.Writes;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.config.ChangeSet.Outcome;
import io.registry.server.core.config.ChangeSet.Result;
import io.registry.server.core.config.ChangeSets.Checked;
import io.registry.server.core.config.Heal;
import io.registry.server.core.event.Origin;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.http.HttpCall;
import io.registry.server.http.RecordJson;
import io.registry.server.http.RejectedRequest;
import io.registry.server.http.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a change set with {@link Healing}. The first write is the whole set, with some interim texts, so no application
 * sees half of it. The second only replaces those texts.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the first write commits.
 */
record SetRollbacks(ChangeSetCalls changeSets, Rollbacks rollbacks, Healing healing) {

    /**
     * {@code checked} is the verdict on {@code set}, with the caller's permissions. With {@code again}, a version
     * that is stored already heals too, as in a rollback.
     */
    Response apply(HttpCall call, Heal heal, ChangeSet set, Checked checked, boolean again) {
        if (checked.result().isRefused()) {
            return ChangeSetReport.refusal(checked.result());
        }
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < set.items().size(); i++) {
            Item item = set.items().get(i);
            Outcome outcome = checked.outcomes().get(i);
            // Listeners have not noticed a change of labels alone, so its undoing must not make them refresh.
            boolean otherText = outcome.changes()
                    && !(item.condition() instanceof Precondition.Md5 exact
                            && exact.md5().equals(outcome.md5()));
            Step step = otherText || again && item.version() != null ? step(heal, item) : null;
            if (step != null) {
                steps.add(step);
            }
        }
        return healing.run(call, heal, steps, new Way(call, set, checked));
    }

    private @Nullable Step step(Heal heal, Item item) {
        if (item.version() != null) {
            return rollbacks.restoration(item.version());
        }
        return item.draft() == null
                ? rollbacks.removal(heal, item.key())
                : rollbacks.publication(heal, item.key(), item.draft());
    }

    private final class Way implements Healing.WayBack {
        private final HttpCall call;
        private final ChangeSet set;
        private final Checked checked;

        // The call has ended by the time of the second write.
        private final Origin origin;
        private final Consumer<String> auditor;

        private volatile Result result;

        Way(HttpCall call, ChangeSet set, Checked checked) {
            this.call = call;
            this.set = set;
            this.checked = checked;
            this.origin = call.origin();
            this.auditor = changeSets.calls().auditor(call);
            this.result = checked.result();
        }

        @Override
        public void once() {
            result = call.await(changeSets.apply(checked, auditor));
            if (result.isRefused()) {
                throw new RejectedRequest(ChangeSetReport.refusal(result));
            }
        }

        @Override
        public Map<ConfigKey, String> first(List<Step> steps) {
            Map<ConfigKey, Step> twice = steps.stream().collect(Collectors.toMap(Step::key, Function.identity()));
            List<Item> items = set.items().stream()
                    .map(item -> {
                        Step step = twice.get(item.key());
                        return step == null
                                ? item
                                : Item.put(
                                                item.key(),
                                                item.condition(),
                                                Objects.requireNonNull(
                                                        step.interim().draft()))
                                        .expecting(item.expectedMillis());
                    })
                    .toList();
            // The mark would leave the entries that are written once as unfinished.
            boolean all =
                    checked.outcomes().stream().allMatch(each -> !each.changes() || twice.containsKey(each.key()));
            result = call.await(write(items, all ? Heal.message(1, set.message()) : set.message()));
            return result.outcomes().stream()
                    .filter(each -> twice.containsKey(each.key()))
                    .collect(Collectors.toMap(Outcome::key, each -> Objects.requireNonNull(each.md5())));
        }

        @Override
        public CompletionStage<@Nullable Void> second(Map<ConfigKey, String> md5s) {
            List<Item> items = set.items().stream()
                    .filter(item -> md5s.containsKey(item.key()))
                    .map(item -> new Item(
                            item.key(),
                            Precondition.ofExpectedMd5(md5s.get(item.key())),
                            null,
                            item.draft(),
                            item.version()))
                    .toList();
            return write(items, Heal.message(2, set.message())).thenAccept(last -> {
                // The MD5 of an encrypted text is known only once it is written.
                Map<ConfigKey, Outcome> written = Stream.concat(result.outcomes().stream(), last.outcomes().stream())
                        .collect(Collectors.toMap(Outcome::key, Function.identity(), (earlier, later) -> later));
                List<Outcome> outcomes = checked.outcomes().stream()
                        .map(each -> new Outcome(
                                each.key(),
                                each.action(),
                                written.getOrDefault(each.key(), each).md5(),
                                null,
                                ""))
                        .toList();
                result = new Result(result.id(), outcomes);
            });
        }

        private CompletionStage<Result> write(List<Item> items, String message) {
            Checked part = changeSets.sets().check(origin, new ChangeSet(items, message));
            return changeSets.apply(part, auditor).thenApply(done -> {
                for (Outcome each : done.outcomes()) {
                    if (each.error() != null) {
                        throw Fault.restore(
                                ErrorCode.ILLEGAL_STATE,
                                each.key() + ": " + each.error()
                                        + (message.equals(Heal.message(2, set.message()))
                                                ? "; the set was made, but the interim texts of its first write stay"
                                                : ""),
                                each.fault());
                    }
                }
                return done;
            });
        }

        @Override
        public Response response(Writes writes) {
            ChangeSetReport report = ChangeSetReport.of(result.id(), result.outcomes());
            return RecordJson.success(new ChangeSetReport(
                    report.id(), report.entries(), writes.writes(), writes.warning(), writes.fault()));
        }
    }
}
