package io.registry.server.api.config;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.Rule;
import io.registry.server.core.config.ChangeSet;
import io.registry.server.core.config.ChangeSet.Item;
import io.registry.server.core.config.ChangeSets;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.config.Encryption;
import io.registry.server.core.config.Heal;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigTexts;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.core.model.config.Precondition;
import io.registry.server.core.model.config.TwoWrites;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v3/admin/cs/history/undo}: takes a change set back with another one. It leaves alone an entry that is as it was
 * before the set, so a call can be repeated.
 *
 * <p><b>Threading</b>: blocks a Tomcat thread until the first write commits.
 */
final class UndoRoutes {

    /** With the id, the message of an undo that was given none. */
    static final String UNDO_OF = "undo of ";

    /** Ignoring one would take back more than the caller means to. */
    private static final Param<?>[] FILTERS = Stream.of("dataId", "group", "groupName", "nid", "casMd5")
            .map(name -> Param.text(name, "Not offered: any value is rejected."))
            .toArray(Param<?>[]::new);

    private final SetRollbacks rollbacks;
    private final ChangeSetCalls changeSets;
    private final ConfigOperator configuration;

    UndoRoutes(SetRollbacks rollbacks) {
        this.rollbacks = rollbacks;
        this.changeSets = rollbacks.changeSets();
        this.configuration = changeSets.calls().configuration();
    }

    void addTo(Routes routes) {
        Operation preview = Operation.of(
                "Tells what undoing a change set would do to each entry, or fails as that would.",
                RollbackRoutes.withConflicts(this::preview));
        Operation undo = Operation.of(
                        "Takes a change set back with another one, which heals. Status 409 if one of its entries has changed since.",
                        RollbackRoutes.withConflicts(this::undo))
                .costing(Cost.SCAN)
                .params(ConfigCalls.MESSAGE);
        routes.under("/v3/admin/cs/history/undo", Access.PER_ITEM)
                .get("", described(preview))
                .post("", described(undo));
    }

    private static Operation described(Operation operation) {
        return operation
                .params(ConfigParams.NAMESPACE, VersionRoutes.CHANGE_SET)
                .params(FILTERS)
                .returns(ChangeSetReport.class);
    }

    private Response preview(HttpCall call) {
        ChangeSets.Checked checked = changeSets.check(call, plan(call, Rule.INSPECT, ""), Rule.INSPECT);
        if (checked.result().isRefused()) {
            return ChangeSetReport.response(checked.result());
        }
        changeSets.sets().checkRoom(checked);
        return ChangeSetReport.response(new ChangeSet.Result(null, checked.outcomes()));
    }

    private Response undo(HttpCall call) {
        ChangeSet set = plan(call, Rule.OPERATE, call.params().get(ConfigCalls.MESSAGE));
        return rollbacks.apply(call, Heal.ALWAYS, set, changeSets.check(call, set, Rule.OPERATE), false);
    }

    private ChangeSet plan(HttpCall call, Rule rule, String message) {
        call.params().refuse("none, since a change set is undone as a whole", FILTERS);
        String id = call.params().get(VersionRoutes.CHANGE_SET);
        call.await(configuration.catchUp());
        List<ConfigVersion> changes =
                configuration.history().changeSet(call.params().get(ConfigParams.NAMESPACE), id);
        ConfigBatches.authorizeUnnamed(
                changeSets.policy(),
                call,
                rule,
                changes.stream().map(ConfigVersion::key).toList());
        int entries = Objects.requireNonNull(changes.get(0).changeSet()).entries();
        if (changes.size() < entries) {
            throw Fault.NO_VERSION.on(conflict("change set " + id + ": the history has only " + changes.size()
                    + " of its " + entries + " versions (expected: all; roll the entries back one by one)"));
        }
        List<Item> items = new ArrayList<>();
        List<ConfigKey> changed = new ArrayList<>();
        for (ConfigVersion change : changes) {
            ConfigTexts texts = configuration.texts(change.key());
            boolean created = change.change() == ConfigVersion.Change.CREATED;
            // A deletion would end the releases that have been started since.
            if (!mayUndo(change, texts.plain()) || created && !texts.gray().isEmpty()) {
                changed.add(change.key());
            }
            Precondition condition = Precondition.of(texts.plain());
            items.add(created ? Item.delete(change.key(), condition) : Item.restore(condition, change));
        }
        if (!changed.isEmpty()) {
            throw Fault.CHANGED_SINCE_SET.on(
                    conflict(Healing.list(changed) + ": changed since the change set " + id
                            + " (expected: the later changes undone first); nothing was changed"),
                    Healing.list(changed));
        }
        return new ChangeSet(items, message.isEmpty() ? UNDO_OF + id : message);
    }

    /** Returns whether an entry is as the change has left it, or as an undoing has, even an interrupted one. */
    private boolean mayUndo(ConfigVersion change, @Nullable ConfigEntry present) {
        if (present == null) {
            return change.change() != ConfigVersion.Change.UPDATED;
        }
        if (change.change() == ConfigVersion.Change.CREATED) {
            return present.hasContentOf(change.entry()) || TwoWrites.isPlaceholder(present);
        }
        ConfigVersion next = configuration.history().next(change);
        if (change.change() == ConfigVersion.Change.UPDATED && (next == null || present.hasContentOf(next.entry()))) {
            return true;
        }
        Encryption encryption = configuration.encryption();
        Draft interim =
                Interim.of(encryption, change.key(), null, change.entry()).draft();
        return present.hasContentOf(change.entry())
                || interim != null && encryption.text(change.key(), present).equals(interim.text());
    }

    private static RegistryException conflict(String message) {
        return new RegistryException(ErrorCode.ILLEGAL_STATE, message);
    }
}
