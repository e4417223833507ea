package io.registry.server.api.config.history;

import io.registry.server.api.config.entries.CheckRoutes;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryAccess;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ChangeSets;
import io.registry.server.core.config.ConfigNames;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.Heal;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.WriteAction;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * {@code /v3/admin/cs/config/changes}: several entries of a namespace change as one.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the Raft log commits.
 */
public final class ChangeSetRoutes {

    private static final Param.Given<Boolean> AS_READER = Param.bool(
                    "asReader", "If true, each entry needs the permission to read it, and not that to write it.")
            .orElse(false);

    private static final Param<WriteAction> ACTION = Param.choice(
            "action",
            "Says that the texts are copies from elsewhere, which the versions then show.",
            List.of(WriteAction.IMPORT, WriteAction.CLONE),
            WriteAction::externalName);

    /** Parameters of single writes. Ignoring one would change more than the caller means to. */
    private static final Param<?>[] FOREIGN = Stream.of("casMd5", "tag", "betaIps", "grayName")
            .map(name -> Param.text(name, "Not offered: any value is rejected."))
            .toArray(Param<?>[]::new);

    /** The limit of a body is three times this, which leaves a full set room for its names and escapes. */
    private static final int CARRIED_BYTES = 2 << 20;

    record Changes(List<EntryChange> entries) {}

    /** What is null stays as it is stored. {@code nid} names a version to store again. */
    record EntryChange(
            String groupName,
            String dataId,
            @Nullable String expectedMd5,
            @Nullable Long expectedModifyTime,
            @Nullable Boolean delete,

            @JsonDeserialize(using = ConfigParams.IdReader.class) @Nullable
            Long nid,

            @Nullable String content,
            @Nullable String type,
            @Nullable String appName,
            @Nullable String desc,
            @Nullable String configTags,
            @Nullable String encryptedDataKey) {}

    record ChangeSetLimits(int entries, int bytes) {}

    private final RollbackCalls rollbacks;
    private final ChangeSetCalls changeSets;
    private final ConfigOperator configuration;

    public ChangeSetRoutes(RollbackCalls rollbacks) {
        this.rollbacks = rollbacks;
        this.changeSets = rollbacks.changeSets();
        this.configuration = changeSets.calls().configuration();
    }

    public void addTo(Routes routes) {
        routes.under("/v3/admin/cs/config/changes", Access.PER_ITEM)
                .post("", applyOperation().params(RollbackCalls.HEAL, ACTION))
                .post("/check", checkOperation())
                .with(Access.ANY_USER)
                .get("/limits", limitsOperation().costing(Cost.SMALL));
    }

    private Operation takingSet(Operation operation) {
        return operation
                .params(ConfigParams.NAMESPACE, ConfigCalls.MESSAGE)
                .params(FOREIGN)
                .body(Changes.class)
                .carrying(Math.max(CARRIED_BYTES, configuration.textBytesMax()))
                .returns(ChangeSetReport.class);
    }

    private Operation applyOperation() {
        return takingSet(Operation.of(
                "Writes and deletes several entries as one change. A refusal (403, 400 or 409) lists the entries at fault,"
                        + " and changes nothing.",
                this::apply));
    }

    private Response apply(HttpCall call) {
        WriteAction action = call.params().get(ACTION);
        ChangeSet given = read(call, Rule.OPERATE, true);
        ChangeSet set = action == null ? given : given.doing(action);
        Heal heal = call.params().get(RollbackCalls.HEAL);
        ChangeSets.Checked checked = configuration
                .checks()
                .admit(
                        set.items().stream()
                                .flatMap(item -> Stream.ofNullable(item.draft()))
                                .toList(),
                        () -> changeSets.check(call, set, Rule.OPERATE));
        if (heal != null) {
            return rollbacks.apply(call, heal, checked);
        }
        return ChangeSetReport.response(
                call.await(changeSets.apply(checked, changeSets.calls().auditor(call))));
    }

    private Operation checkOperation() {
        return takingSet(Operation.of(
                        "Tells what a change set would do to each entry, or why it would be refused. Writes nothing.",
                        this::check))
                .params(AS_READER, CheckRoutes.NEW_ENTRIES);
    }

    private Response check(HttpCall call) {
        Rule rule = call.params().get(AS_READER) ? Rule.INSPECT : Rule.OPERATE;
        ChangeSets.Checked checked = changeSets.check(call, read(call, rule, false), rule);
        CheckRoutes.checkRoom(call, configuration);
        changeSets.sets().checkRoom(checked);
        return RecordJson.success(ChangeSetReport.of(null, checked.outcomes()));
    }

    private Operation limitsOperation() {
        return Operation.of("Tells how many entries, and how many bytes of JSON, a change set may have now.", call -> {
                    call.await(configuration.catchUp());
                    return RecordJson.success(new ChangeSetLimits(ChangeSet.ENTRIES_MAX, ChangeSet.BYTES_MAX));
                })
                .returns(ChangeSetLimits.class);
    }

    private ChangeSet read(HttpCall call, Rule rule, boolean conditional) {
        call.params().refuse("none, since a set changes base texts, each with its own condition", FOREIGN);
        String namespace = ConfigNames.namespace(call.params().get(ConfigParams.NAMESPACE));
        List<ChangeSet.Item> items = new ArrayList<>();
        List<EntryChange> entries = call.json(Changes.class).entries();
        if (entries.stream().anyMatch(entry -> entry.nid() != null)) {
            call.await(configuration.catchUp());
        }
        for (EntryChange entry : entries) {
            String field = "body.entries[" + items.size() + "].";
            if (conditional && entry.expectedMd5() == null) {
                throw Params.refusal(field + "expectedMd5", "absent", "the MD5 of the stored text, or empty for none");
            }
            ConfigKey key = new ConfigKey(namespace, entry.groupName(), entry.dataId());
            items.add(item(call, rule, key, entry, field).expecting(entry.expectedModifyTime()));
        }
        return new ChangeSet(items, call.params().get(ConfigCalls.MESSAGE));
    }

    private ChangeSet.Item item(HttpCall call, Rule rule, ConfigKey key, EntryChange entry, String field) {
        String tags = entry.configTags();
        String dataKey = entry.encryptedDataKey();
        Precondition condition = Precondition.ofExpectedMd5(entry.expectedMd5());
        Long nid = entry.nid();
        boolean delete = Boolean.TRUE.equals(entry.delete());
        if (!delete && nid == null) {
            var draft = new Draft(
                    entry.content(),
                    entry.type(),
                    Objects.requireNonNullElse(dataKey, ""),
                    entry.appName(),
                    entry.desc(),
                    tags == null ? null : ConfigOperator.tags(tags));
            return ChangeSet.Item.put(key, condition, draft);
        }
        if (Stream.of(entry.content(), entry.type(), entry.appName(), entry.desc(), tags, dataKey, delete ? nid : null)
                .anyMatch(Objects::nonNull)) {
            throw Params.refusal(
                    field + (delete ? "delete" : "nid"),
                    delete ? "true" : String.valueOf(nid),
                    "only the names and expectedMd5 beside it");
        }
        if (nid == null) {
            return ChangeSet.Item.delete(key, condition);
        }
        // A refusal of the id tells of the entry's history.
        EntryAccess.authorize(changeSets.policy(), call, rule, List.of(key));
        return ChangeSet.Item.restore(condition, configuration.history().restorable(key, nid));
    }
}
