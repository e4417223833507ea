package io.registry.server.api.config;

import io.registry.server.api.config.archives.ConfigBatches;
import io.registry.server.api.config.archives.ConfigImport;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryFilter;
import io.registry.server.api.config.entries.EntryOperations;
import io.registry.server.api.config.entries.EntryRow;
import io.registry.server.api.config.entries.GrayRow;
import io.registry.server.api.config.entries.HttpClaims;
import io.registry.server.api.config.gray.GrayRoutes;
import io.registry.server.api.config.search.ConfigSearch;
import io.registry.server.auth.Rule;
import io.registry.server.core.query.Page;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.Dialect;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.V1Result;

/**
 * {@code /v1/cs/configs}, where parameters select what a call does. Access rule and handler must agree on that, so both
 * ask the same function. Parameters that only some choices require are declared optional first.
 *
 * <p>Clients read, publish and remove one text. Every other choice is an operator's.
 */
final class V1ConfigOperations {

    private static final Response TRUE = Response.jsonUtf8(RecordJson.bytes(true));
    private static final Response BETA_STOPPED =
            Response.jsonUtf8(RecordJson.bytes(new V1Result<>(200, "stop beta ok", true)));
    private static final Param.Given<Boolean> EXPORT =
            ConfigParams.flag("exportV2", "If true, exports entries as a zip archive.");
    private static final Param.Given<Boolean> IMPORT =
            ConfigParams.flag("import", "If true, imports the zip archive in the body.");
    private static final Param.Given<Boolean> BETA =
            ConfigParams.flag("beta", "If true, returns the gray release named beta.");
    private static final Param.Given<Boolean> CLONE =
            ConfigParams.flag("clone", "If true, clones the entries that the JSON body names.");
    private static final Param<String> DELETE_BY = Param.text(
            "delType",
            "With ids, removes the entries that ids names. Any other value removes the one entry that the call names.");

    static final Access GET_ACCESS = Access.inspect(
                    call -> (Get.of(call) == Get.ENTRY ? ConfigParams.ENTRY : EntryFilter.SUBJECT).of(call))
            .except(call -> !readsOneText(call), Rule.INSPECT)
            .except(call -> Get.of(call) != Get.ENTRY, Rule.BROWSE)
            .except(call -> Get.of(call) == Get.LIST && EntryFilter.spansNamespaces(call), Rule.PER_ITEM);
    static final Access POST_ACCESS = Access.configure(
                    call -> (Post.of(call) == Post.IMPORT ? ConfigImport.TARGET : ConfigParams.ENTRY).of(call))
            .except(call -> Post.of(call) == Post.IMPORT, Rule.IMPORT)
            .except(call -> Post.of(call) == Post.CLONE, Rule.PER_ITEM);
    static final Access DELETE_ACCESS = Access.configure(ConfigParams.ENTRY)
            .except(ConfigCalls::stopsBeta, Rule.OPERATE)
            .except(V1ConfigOperations::removesByIds, Rule.PER_ITEM);

    private enum Get {
        ARCHIVE,
        LIST,
        ENTRY;

        static Get of(HttpCall call) {
            Params params = call.params();
            if (params.get(ConfigSearch.OLD_FORMAT) || params.get(EXPORT)) {
                return ARCHIVE;
            }
            return params.text(EntryFilter.SEARCH.name()) == null ? ENTRY : LIST;
        }
    }

    private enum Post {
        IMPORT,
        CLONE,
        PUBLISH;

        static Post of(HttpCall call) {
            if (call.params().get(V1ConfigOperations.IMPORT)) {
                return IMPORT;
            }
            return call.params().get(V1ConfigOperations.CLONE) ? CLONE : PUBLISH;
        }
    }

    private final EntryOperations entries;
    private final ListOperations lists;
    private final ArchiveOperations archives;
    private final GrayRoutes gray;

    V1ConfigOperations(EntryOperations entries, ListOperations lists, ArchiveOperations archives, GrayRoutes gray) {
        this.gray = gray;
        this.entries = entries;
        this.lists = lists;
        this.archives = archives;
    }

    Operation getOperation() {
        Handler list = call -> {
            if (call.params().get(BETA)) {
                throw BETA.refusal(true, "none in a search; /v3/admin/cs/config/gray/list lists gray releases");
            }
            return lists.listWithTexts(call);
        };
        Handler handler = call -> switch (Get.of(call)) {
            case ARCHIVE -> archives.export(call);
            case LIST -> list.handle(call);
            case ENTRY -> call.params().get(BETA) ? gray.betaV1(call) : entries.readV1(call);
        };
        return Operation.of("Returns the text of an entry; with search a list, and with exportV2 an archive.", handler)
                .costing(call -> Get.of(call) == Get.ENTRY ? Cost.SMALL : Cost.SCAN)
                .params(ConfigSearch.LIST, EXPORT, ConfigSearch.EXPORT)
                .params(ConfigParams.KEY, EntryOperations.SHOW, ConfigCalls.TAG, BETA)
                .params(HttpClaims.headers())
                .returnsText()
                .returnsBare(EntryRow.class)
                .returnsBare(V1Result.class, GrayRow.class)
                .returnsBare(V1Result.class, Void.class)
                .returnsBare(Page.class, EntryRow.class)
                .returnsFile(ArchiveOperations.ZIP);
    }

    Operation postOperation() {
        Handler handler = call -> switch (Post.of(call)) {
            case IMPORT -> result(archives.importArchive(call));
            case CLONE -> result(lists.cloneV1(call));
            case PUBLISH -> entries.publish(call, TRUE);
        };
        return archives.importing("Creates or replaces an entry, imports an archive, or clones entries.", handler)
                .costing(call -> Post.of(call) == Post.PUBLISH ? Cost.SMALL : Cost.SCAN)
                .params(IMPORT, ConfigParams.DATA_ID, ConfigCalls.CONTENT)
                .params(ConfigParams.KEY, ConfigCalls.DRAFT, ConfigCalls.CONDITION, ConfigCalls.VARIANTS)
                .params(CLONE, ConfigBatches.TARGET_NAMESPACE, ConfigBatches.SOURCE_NAMESPACE)
                .body(ConfigBatches.Copy[].class)
                .upload(Dialect.FORM)
                .returnsBare(Boolean.class)
                .returnsBare(V1Result.class, ConfigImport.Report.class);
    }

    private static Response result(ConfigImport.Report report) {
        return Response.jsonUtf8(RecordJson.bytes(new V1Result<>(200, "success", report)));
    }

    Operation deleteOperation() {
        Handler handler = call -> removesByIds(call)
                ? lists.removeByIds(call, V1Result.success(true))
                : entries.remove(call, ConfigCalls.stopsBeta(call) ? BETA_STOPPED : TRUE);
        return Operation.of("Removes an entry, or with delType several.", handler)
                .costing(call -> removesByIds(call) ? Cost.SCAN : Cost.SMALL)
                .params(ConfigParams.DATA_ID, ConfigParams.KEY, DELETE_BY, ConfigParams.IDS)
                .params(ConfigCalls.CONDITION, ConfigCalls.REMOVAL, ConfigCalls.MESSAGE)
                .returnsBare(Boolean.class)
                .returnsBare(V1Result.class, Boolean.class);
    }

    private static boolean readsOneText(HttpCall call) {
        return Get.of(call) == Get.ENTRY && !call.params().get(BETA) && !EntryOperations.showsDetails(call);
    }

    private static boolean removesByIds(HttpCall call) {
        return "ids".equals(call.params().get(DELETE_BY));
    }
}
