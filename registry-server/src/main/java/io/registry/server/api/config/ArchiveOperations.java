package io.registry.server.api.config;

import io.registry.server.api.config.archives.ArchiveSyntax;
import io.registry.server.api.config.archives.ConfigImport;
import io.registry.server.api.config.archives.ImportPreview;
import io.registry.server.api.config.entries.ConfigCalls;
import io.registry.server.api.config.entries.ConfigParams;
import io.registry.server.api.config.search.ConfigSearch;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.http.Dialect;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;

/** Exports and imports entries as zip archives. */
final class ArchiveOperations {

    static final String ZIP = "application/zip";

    private final ConfigCalls calls;
    private final ConfigSearch search;
    private final ArchiveSyntax syntax;
    private final AccessPolicy policy;

    ArchiveOperations(ConfigCalls calls, ConfigSearch search, ArchiveSyntax syntax, AccessPolicy policy) {
        this.policy = policy;
        this.calls = calls;
        this.search = search;
        this.syntax = syntax;
    }

    Operation exportOperation() {
        return Operation.of("Exports the entries that you may read as a zip archive.", this::export)
                .params(ConfigSearch.EXPORT)
                .returnsFile(ZIP);
    }

    Response export(HttpCall call) {
        return search.export(call);
    }

    Operation importOperation() {
        return importing(
                        "Imports a zip archive of entries. Needs the permission to change each.",
                        call -> RecordJson.success(importArchive(call)))
                .returns(ConfigImport.Report.class);
    }

    ConfigImport.Report importArchive(HttpCall call) {
        return new ConfigImport(calls, policy, call).run();
    }

    Operation previewOperation() {
        return uploading(
                        "Shows what importing a zip archive would change. Writes nothing.",
                        call -> RecordJson.success(new ConfigImport(calls, policy, call).preview(syntax)))
                .returns(ImportPreview.class);
    }

    Operation importing(String summary, Handler handler) {
        return uploading(summary, handler)
                .params(ConfigImport.POLICY, ConfigImport.SKIP_INVALID, ConfigImport.STRICT, ConfigImport.TOKEN);
    }

    private Operation uploading(String summary, Handler handler) {
        return Operation.of(summary, handler)
                .params(ConfigImport.NAMESPACE, ConfigParams.NAMESPACE)
                .carrying(calls.configuration().textBytesMax())
                .upload(ZIP)
                .upload(Dialect.MULTIPART);
    }
}
