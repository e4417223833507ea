package io.registry.server.api.config.entries;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigEntry;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Cost;
import io.registry.server.http.EntryName;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Reads many entries in one call, and from one state. */
public record ReadRoutes(ConfigOperator configuration, AccessPolicy policy, LongTexts longTexts) {

    /** A longer text is sent alone. */
    private static final int CHARS_MAX = 4 << 20;

    /**
     * The answer for the first {@code count} names. An entry that is in neither list is absent.
     *
     * @param denied those that the caller may not read, whether they exist or not
     */
    private record Texts(int count, List<EntryRow> entries, List<EntryName> denied) {}

    public void addTo(Routes routes) {
        Operation read = Operation.of(
                        "Returns up to 2,500 entries with their texts, as far as 4 MB reach; ask again for those after count. Needs a majority.",
                        this::read)
                .costing(Cost.SCAN_ACROSS_MEMBERS)
                .params(ConfigParams.NAMESPACE)
                .body(EntryName[].class)
                .returns(Texts.class);
        routes.under(
                        "/v3/admin/cs/config",
                        Access.browse(ConfigParams.ALL_ENTRIES).audited(Audit.NONE))
                .post("/read", read);
    }

    private Response read(HttpCall call) {
        List<ConfigKey> keys = EntryName.keys(call, call.params().get(ConfigParams.NAMESPACE));
        call.await(configuration.catchUp());
        Map<ConfigKey, ConfigEntry> all = configuration.all();
        Predicate<ConfigKey> readable = policy.readableEntries(call.caller());
        List<Map.Entry<ConfigKey, ConfigEntry>> found = new ArrayList<>();
        List<EntryName> denied = new ArrayList<>();
        long chars = 0;
        int count = 0;
        for (ConfigKey key : keys) {
            ConfigEntry entry = all.get(key);
            if (!readable.test(key)) {
                denied.add(EntryName.of(key));
            } else if (entry != null) {
                if (!found.isEmpty() && chars + entry.content().length() > CHARS_MAX) {
                    break;
                }
                chars += entry.content().length();
                found.add(Map.entry(key, entry));
            }
            count++;
        }
        int answered = count;
        return longTexts.encode(
                chars,
                () -> RecordJson.success(
                        new Texts(answered, found.stream().map(this::row).toList(), denied)));
    }

    private EntryRow row(Map.Entry<ConfigKey, ConfigEntry> each) {
        return EntryRow.of(
                each.getKey(), each.getValue(), configuration.encryption().text(each.getKey(), each.getValue()));
    }
}
