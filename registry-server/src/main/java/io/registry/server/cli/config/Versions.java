package io.registry.server.cli.config;

import io.registry.server.cli.shell.Printable;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.remote.Call;
import io.registry.server.remote.Entry;
import io.registry.server.remote.Json;
import io.registry.server.remote.RemoteException;
import io.registry.server.syntax.Masks;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the versions of entries, and shows their differences. */
record Versions(EntryStore store, Masks masks) {

    static final String PATH = "v3/admin/cs/history";

    /** Returns a version with the text that it holds. */
    Entry held(ConfigKey key, long id) throws RemoteException, InterruptedException {
        return new Entry(
                EntryStore.retrying(() -> store.client().version(store.client().place(key), id)));
    }

    /** Returns a version with the texts before and after its change. */
    Entry detail(ConfigKey key, long id) throws RemoteException, InterruptedException {
        Call call = store.client().about("GET", PATH + "/detail", key).with("nid", id);
        return new Entry(EntryStore.retrying(() -> store.server().call(call)));
    }

    /** Returns the {@link #detail} of each version of a change set that the caller may read. */
    List<Entry> ofChangeSet(String namespace, String id) throws RemoteException, InterruptedException {
        Call call = Call.get(PATH + "/changeSet").with("namespaceId", namespace).with("id", id);
        return EntryStore.retrying(() -> store.server().list(call, Entry::new, Entry::id));
    }

    /** Shows what the change of a {@link #detail} has done, or what undoing it does. */
    String difference(Entry detail, boolean undone) {
        if (!detail.json().hasNonNull("updatedContent")) {
            return line(detail.name(), "the text after this change is not recorded");
        }
        String before = detail.field("originalContent");
        String after = detail.field("updatedContent");
        boolean encrypted =
                !(detail.field("originalEncryptedDataKey") + detail.field("updatedEncryptedDataKey")).isEmpty();
        return undone
                ? goingBack(detail.key(""), encrypted, after, before)
                : ruleChange(detail) + difference(detail.key(""), encrypted, before, after);
    }

    private static String ruleChange(Entry detail) {
        String before = rule(detail.field("originalExtInfo"));
        String after = rule(detail.field("updateExtInfo"));
        return before.isEmpty() || after.isEmpty() || before.equals(after)
                ? ""
                : line(detail.name(), "another rule, " + before + " -> " + after);
    }

    /** Nacos's format has the rule as JSON text within JSON text. Empty for a base text. */
    private static String rule(String extInfo) {
        JsonMapper mapper = JsonMapper.shared();
        JsonNode rule = mapper.readTree(Json.text(mapper.readTree(extInfo), "gray_rule"));
        return (Json.text(rule, "type") + " " + Json.text(rule, "expr")).strip();
    }

    /** Shows what happens if an entry gets the text that a version holds. Null stands for an absent entry. */
    String difference(ConfigKey key, @Nullable Entry present, @Nullable Entry version) {
        return goingBack(
                key,
                present != null && present.isEncrypted() || version != null && version.isEncrypted(),
                present == null ? "" : present.text(),
                version == null ? "" : version.text());
    }

    /** What was deleted by mistake may have been kept out of the repository, and of its logs, on purpose. */
    private String goingBack(ConfigKey key, boolean encrypted, String present, String past) {
        return present.isEmpty() && !past.isEmpty() && masks != Masks.NONE
                ? line(Entry.name(key), "restored")
                : difference(key, encrypted, present, past);
    }

    /** Masks can miss, so a deletion shows no text. */
    private String difference(ConfigKey key, boolean encrypted, String before, String after) {
        String name = Entry.name(key);
        if (after.isEmpty() || before.equals(after)) {
            return line(name, after.isEmpty() ? "deleted" : "the same text");
        }
        return encrypted || Draft.isSecret(key)
                ? line(name, "another text, which is encrypted and not shown")
                : UnifiedDiff.between(key, before, after, masks);
    }

    private static String line(String name, String what) {
        return Printable.line(name + ": " + what) + "\n";
    }
}
