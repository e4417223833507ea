package io.registry.server.api.config;

import io.registry.server.api.config.archives.ConfigBatches;
import io.registry.server.api.config.archives.ConfigImport;
import io.registry.server.api.config.archives.ImportPreview;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.entries.EntryFilter;
import io.registry.server.api.config.entries.EntryOperations;
import io.registry.server.api.config.entries.EntryRow;
import io.registry.server.api.config.search.ConfigSearch;
import io.registry.server.api.config.search.NamespaceComparison;
import io.registry.server.core.query.Page;
import io.registry.server.http.Cost;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import java.util.function.Function;

/** Lists and compares entries, and clones or removes those that a call lists. */
final class ListOperations {

    private final ConfigSearch search;
    private final ConfigBatches batches;
    private final NamespaceComparison comparison;

    ListOperations(ConfigSearch search, ConfigBatches batches, NamespaceComparison comparison) {
        this.search = search;
        this.batches = batches;
        this.comparison = comparison;
    }

    Operation listOperation() {
        return Operation.of(
                        "Lists the entries that you may read, without their texts.",
                        search.consistentIfAsked(call -> ResultBody.success(search.list(call, false))))
                .costing(ConfigParams::costOfScan)
                .params(ConfigSearch.LIST, ConfigParams.CONSISTENT, ConfigSearch.COMPLETE)
                .returns(Page.class, EntryRow.class);
    }

    Operation listWithTextsOperation() {
        return Operation.of("Lists the entries that you may read, with their texts.", this::listWithTexts)
                .params(ConfigSearch.LIST)
                .returnsBare(Page.class, EntryRow.class);
    }

    Response listWithTexts(HttpCall call) {
        return search.list(call, true);
    }

    Operation batchesOperation() {
        return Operation.of(
                        "Divides the entries that match into batches that fit one export, clone or removal.",
                        call -> RecordJson.success(search.batches(call)))
                .params(EntryFilter.PARAMS)
                .returns(ConfigSearch.Batch[].class);
    }

    Operation compareOperation() {
        return Operation.of("Compares two namespaces, by the entries that you may read in both.", comparison::compare)
                .params(NamespaceComparison.QUERY)
                .returns(NamespaceComparison.Report.class);
    }

    Operation comparePairsOperation() {
        return comparison.pairsOperation(search::consistentIfAsked);
    }

    Operation compareByKeyOperation() {
        return comparison.byKeyOperation(search::consistentIfAsked);
    }

    Operation removeByIdsOperation() {
        return Operation.of(
                        "Removes entries by their ids. Needs the permission to change each.",
                        call -> removeByIds(call, EntryOperations.TRUE))
                .costing(Cost.SCAN)
                .params(ConfigParams.IDS, ConfigParams.NAMESPACE, ConfigCalls.REMOVAL, ConfigCalls.MESSAGE)
                .returns(Boolean.class);
    }

    Response removeByIds(HttpCall call, Response done) {
        batches.remove(call);
        return done;
    }

    Operation previewCloneOperation() {
        return Operation.of(
                        "Shows what a clone would change, and writes nothing. Needs its permissions, and that to read each copy.",
                        call -> RecordJson.success(batches.previewCopy(call)))
                .params(ConfigBatches.TARGET_NAMESPACE, ConfigBatches.SOURCE_NAMESPACE)
                .body(ConfigBatches.AdminCopy[].class)
                .returns(ImportPreview.class);
    }

    Operation adminCloneOperation() {
        return cloning(ConfigBatches.AdminCopy[].class, ConfigBatches.AdminCopy::asCopy);
    }

    Operation consoleCloneOperation() {
        return cloning(ConfigBatches.Copy[].class, copy -> copy);
    }

    private <T> Operation cloning(Class<T[]> body, Function<T, ConfigBatches.Copy> asCopy) {
        return Operation.of(
                        "Copies entries into a namespace. Needs the permission to read each original and to change each copy.",
                        call -> RecordJson.success(batches.copy(call, body, asCopy)))
                .params(
                        ConfigBatches.TARGET_NAMESPACE,
                        ConfigBatches.SOURCE_NAMESPACE,
                        ConfigImport.POLICY,
                        ConfigImport.STRICT,
                        ConfigImport.TOKEN)
                .body(body)
                .returns(ConfigImport.Report.class);
    }

    ConfigImport.Report cloneV1(HttpCall call) {
        return batches.copy(call, ConfigBatches.Copy[].class, copy -> copy);
    }
}
