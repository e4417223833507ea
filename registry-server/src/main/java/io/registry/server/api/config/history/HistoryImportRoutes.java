package io.registry.server.api.config.history;

import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.config.Draft;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.ConfigVersion;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes over an entry with its history. Only the administrator may, because the caller names authors and times. */
public final class HistoryImportRoutes {

    private static final int VERSIONS_MAX = 1_000;

    /** Has the names of a publication's parameters. */
    record EntryContent(
            String content,
            @Nullable String type,
            @Nullable String encryptedDataKey,
            @Nullable String appName,
            @Nullable String desc,
            @Nullable String configTags) {

        Draft draft() {
            return new Draft(
                    content,
                    type,
                    encryptedDataKey == null ? "" : encryptedDataKey,
                    appName,
                    desc,
                    configTags == null ? null : ConfigOperator.tags(configTags));
        }
    }

    /**
     * A row of Nacos's history.
     *
     * @param opType I with the first content; U or D with the content before the change
     */
    record PastChange(String opType, EntryContent entry, String srcUser, String srcIp, long modifyTime) {

        ConfigOperator.PastVersion version() {
            ConfigVersion.Change change = switch (opType) {
                case "I" -> ConfigVersion.Change.CREATED;
                case "U" -> ConfigVersion.Change.UPDATED;
                case "D" -> ConfigVersion.Change.DELETED;
                default -> throw Params.refusal("opType", UntrustedText.sanitize(opType), "I, U or D");
            };
            return new ConfigOperator.PastVersion(change, entry.draft(), srcUser, srcIp, modifyTime);
        }
    }

    /** @param versions the oldest first */
    record EntryWithHistory(EntryContent entry, List<PastChange> versions) {}

    private final ConfigCalls calls;

    public HistoryImportRoutes(ConfigCalls calls) {
        this.calls = calls;
    }

    public void addTo(Routes routes) {
        routes.under("/v3/admin/cs/history", Access.ADMINISTER.audited(Audit.BY_HANDLER))
                .post("/import", createOperation());
    }

    private Operation createOperation() {
        return Operation.of(
                        "Creates an entry with the versions that it had in another registry, the oldest first. Status 409 if it exists.",
                        this::create)
                .params(ConfigParams.KEY)
                .body(EntryWithHistory.class)
                .carrying(calls.configuration().textBytesMax())
                .returns(Boolean.class);
    }

    private Response create(HttpCall call) {
        ConfigKey key = call.params().get(ConfigParams.KEY);
        EntryWithHistory body = call.json(EntryWithHistory.class);
        if (body.versions().size() > VERSIONS_MAX) {
            throw Params.refusal("versions", body.versions().size() + " items", "at most " + VERSIONS_MAX);
        }
        List<ConfigOperator.PastVersion> versions =
                body.versions().stream().map(PastChange::version).toList();
        call.await(calls.audited(
                call,
                key,
                calls.configuration()
                        .createWithHistory(call.origin(), key, body.entry().draft(), versions)));
        return RecordJson.success(true);
    }
}
