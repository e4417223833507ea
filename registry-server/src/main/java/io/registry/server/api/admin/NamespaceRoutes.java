package io.registry.server.api.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.core.command.NamespaceOperator;
import io.registry.server.core.model.naming.Namespace;
import io.registry.server.http.Access;
import io.registry.server.http.Cost;
import io.registry.server.http.Handler;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.ResultBody;
import io.registry.server.http.Routes;
import io.registry.server.http.V1Result;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Manages namespaces, in three slightly different API versions. */
public final class NamespaceRoutes {

    private static final String ADMIN = "/v3/admin/core/namespace";
    private static final String CONSOLE = "/v3/console/core/namespace";

    private static final Param<String> ID = Param.text("namespaceId", "The id of the namespace.");
    private static final Param.Given<String> ID_ARGUMENT = ID.argument();
    private static final Param.Given<String> ID_REQUIRED = ID.required();
    private static final Param<String> CUSTOM_ID =
            Param.text("customNamespaceId", "The id of the namespace; takes precedence over namespaceId.");
    private static final Param<String> NAME = Param.text("namespaceName", "The name to display.");
    private static final Param.Given<String> DESCRIPTION =
            Param.text("namespaceDesc", "The description.").orElse("");
    private static final ParamGroup<Namespace> NAMESPACE =
            namespace(NAME.required("required parameter 'namespaceName' is missing"));
    private static final Param<String> CHECKED_ID = Param.text("customNamespaceId", "The id to check.");
    private static final Param.Given<String> CHECKED_ID_ARGUMENT = CHECKED_ID.argument();

    private static final ParamGroup<Namespace> V1_NAMESPACE = namespace(RequiredParams.of(NAME));
    private static final Param.Given<String> V1_ID = RequiredParams.of(ID);
    private static final Param.Given<String> V1_UPDATED_ID =
            RequiredParams.of(Param.text("namespace", ID.description()));
    private static final Param.Given<String> V1_UPDATED_NAME =
            RequiredParams.of(Param.text("namespaceShowName", NAME.description()));
    private static final Param.Given<Boolean> V1_CHECK = Param.bool(
                    "checkNamespaceIdExist", "Only tell whether customNamespaceId exists.")
            .orElse(false);
    private static final Param<String> V1_SHOW = Param.text("show", "With all, return only the namespace namespaceId.");

    /** {@code quota} is a constant, and limits nothing. {@code configCount} counts what the caller may read. */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    record Row(
            String namespace,
            String namespaceShowName,
            @Nullable String namespaceDesc,
            int quota,
            int configCount,
            int type) {}

    /** How a version shows namespaces. */
    private record Format(String defaultId, int namedType) {}

    private static final Format OLD = new Format("", 2);
    private static final Format NEW = new Format(ServiceKey.DEFAULT_NAMESPACE, 1);

    private final NamespaceOperator namespaces;
    private final AccessPolicy policy;

    public NamespaceRoutes(NamespaceOperator namespaces, AccessPolicy policy) {
        this.policy = policy;
        this.namespaces = namespaces;
    }

    public void addTo(Routes routes) {
        routes.under("/v1/console/namespaces", Access.ANY_USER)
                .get("", readV1Operation())
                .with(Access.MANAGE_NAMESPACES)
                .post("", createV1Operation())
                .put("", updateV1Operation())
                .delete("", deleteV1Operation());
        addVersion(routes, List.of("/v2/console/namespace"), OLD, this::createV2);
        addVersion(routes, List.of(ADMIN, CONSOLE), NEW, this::createV3);
        routes.under(ADMIN, Access.ANY_USER).get("/check", countOperation().costing(Cost.SMALL));
        routes.under(CONSOLE, Access.ANY_USER).get("/exist", existsOperation().costing(Cost.SMALL));
    }

    private void addVersion(Routes routes, List<String> bases, Format format, Handler create) {
        routes.under(bases, Access.ANY_USER)
                .get("/list", listOperation(format))
                .get("", detailOperation(format))
                .with(Access.MANAGE_NAMESPACES)
                .post("", createOperation(create))
                .put("", updateOperation())
                .delete("", deleteOperation());
    }

    private static ParamGroup<Namespace> namespace(Param.Given<String> name) {
        return ParamGroup.of(
                params -> new Namespace(idOrNew(params), params.get(name), params.get(DESCRIPTION)),
                ID,
                CUSTOM_ID,
                name,
                DESCRIPTION);
    }

    /** The versions name this parameter differently, and callers mix the names up. */
    private static String idOrNew(Params params) {
        String id = params.get(CUSTOM_ID);
        String other = id == null ? params.get(ID) : id;
        return other == null ? UUID.randomUUID().toString() : other;
    }

    private static Namespace created(HttpCall call, ParamGroup<Namespace> parameters) {
        Namespace namespace = call.params().get(parameters);
        if (call.params().get(CUSTOM_ID) == null) {
            // The id may be a random one.
            call.note(ID.name(), namespace.id());
        }
        return namespace;
    }

    private Operation readV1Operation() {
        return Operation.of("Lists the namespaces, returns one, or checks an id.", this::readV1)
                .params(V1_SHOW, ID, V1_CHECK, CHECKED_ID)
                .returnsBare(V1Result.class, Row[].class)
                .returnsBare(Row.class)
                .returnsBare(Boolean.class);
    }

    private Response readV1(HttpCall call) {
        Params params = call.params();
        if (params.get(V1_CHECK)) {
            return RecordJson.bare(namespaces.exists(params.get(CHECKED_ID.orElse(""))));
        }
        return "all".equals(params.get(V1_SHOW))
                ? RecordJson.bare(find(call, params.get(ID.orElse("")), OLD))
                : V1Result.success(list(call, OLD));
    }

    private Operation createV1Operation() {
        return Operation.of("Creates a namespace; a blank id means a random one.", this::createV1)
                .params(V1_NAMESPACE)
                .returnsBare(Boolean.class);
    }

    private Response createV1(HttpCall call) {
        Params params = call.params();
        if (!params.has(CUSTOM_ID) && !params.has(ID)) {
            throw RequiredParams.missing(CUSTOM_ID);
        }
        return RecordJson.bare(call.await(namespaces.create(created(call, V1_NAMESPACE))));
    }

    private Operation updateV1Operation() {
        return Operation.of(
                        "Sets the name and description of a namespace; false if it is neither created nor in use.",
                        this::updateV1)
                .params(V1_UPDATED_ID, V1_UPDATED_NAME, DESCRIPTION)
                .returnsBare(Boolean.class);
    }

    private Response updateV1(HttpCall call) {
        Params params = call.params();
        return RecordJson.bare(call.await(namespaces.update(
                new Namespace(params.get(V1_UPDATED_ID), params.get(V1_UPDATED_NAME), params.get(DESCRIPTION)))));
    }

    private Operation deleteV1Operation() {
        return Operation.of(
                        "Deletes a namespace that has no instances, created services, entries or traffic rules.",
                        this::deleteV1)
                .params(V1_ID)
                .returnsBare(Boolean.class);
    }

    private Response deleteV1(HttpCall call) {
        remove(call, call.params().get(V1_ID));
        return RecordJson.bare(true);
    }

    private static Operation createOperation(Handler create) {
        return Operation.of("Creates a namespace; without an id it gets a random one.", create)
                .params(NAMESPACE)
                .returns(Boolean.class);
    }

    private Response createV2(HttpCall call) {
        Namespace namespace = created(call, NAMESPACE);
        return call.await(namespaces.create(namespace))
                ? RecordJson.success(true)
                : ResultBody.error(
                        400,
                        ResultBody.Code.NAMESPACE_ILLEGAL,
                        "the namespaceId is existed, namespaceId: " + namespace.id());
    }

    private Response createV3(HttpCall call) {
        Namespace namespace = created(call, NAMESPACE);
        if (!call.await(namespaces.create(namespace))) {
            throw new RegistryException(
                    ErrorCode.NAMESPACE_EXISTS, "namespaceId [" + namespace.id() + "] already exist.");
        }
        return RecordJson.success(true);
    }

    private Operation updateOperation() {
        return Operation.of("Sets the name and description of a namespace that is created or in use.", this::update)
                .params(ID_REQUIRED, NAMESPACE)
                .returns(Boolean.class);
    }

    private Response update(HttpCall call) {
        // Rejects a call without an id, which would otherwise get a random one.
        call.params().get(ID_REQUIRED);
        Namespace namespace = call.params().get(NAMESPACE);
        if (!call.await(namespaces.update(namespace))) {
            throw notFound(namespace.id());
        }
        return RecordJson.success(true);
    }

    private Operation deleteOperation() {
        return Operation.of(
                        "Deletes a namespace that has no instances, created services, entries or traffic rules.",
                        this::delete)
                .params(ID_ARGUMENT)
                .returns(Boolean.class);
    }

    private Response delete(HttpCall call) {
        remove(call, call.params().get(ID_ARGUMENT));
        return RecordJson.success(true);
    }

    private void remove(HttpCall call, String id) {
        Namespace namespace = namespaces.find(id);
        if (namespace != null) {
            call.note(NAME.name(), namespace.name());
        }
        call.await(namespaces.delete(id));
    }

    private Operation detailOperation(Format format) {
        return Operation.of("Returns a namespace.", call -> detail(call, format))
                .params(ID_ARGUMENT)
                .returns(Row.class);
    }

    private Response detail(HttpCall call, Format format) {
        return RecordJson.success(find(call, call.params().get(ID_ARGUMENT), format));
    }

    private Operation countOperation() {
        return Operation.of("Returns 1 if a namespace was created, otherwise 0.", this::count)
                .params(ID_ARGUMENT)
                .returns(Integer.class);
    }

    private Response count(HttpCall call) {
        return RecordJson.success(namespaces.find(call.params().get(ID_ARGUMENT)) == null ? 0 : 1);
    }

    private Operation existsOperation() {
        return Operation.of("Tells whether a namespace exists.", this::exists)
                .params(CHECKED_ID_ARGUMENT)
                .returns(Boolean.class);
    }

    private Response exists(HttpCall call) {
        return RecordJson.success(namespaces.exists(call.params().get(CHECKED_ID_ARGUMENT)));
    }

    private Operation listOperation(Format format) {
        return Operation.of("Lists the namespaces.", call -> RecordJson.success(list(call, format)))
                .returns(Row[].class);
    }

    private List<Row> list(HttpCall call, Format format) {
        List<Row> rows = new ArrayList<>();
        rows.add(find(call, ServiceKey.DEFAULT_NAMESPACE, format));
        namespaces.all().forEach(namespace -> rows.add(row(call, namespace, format)));
        for (String id : namespaces.unnamed()) {
            String content = namespaces.hasInstances(id) ? "instances" : "configuration";
            rows.add(row(call, id, id, "not created, but has " + content, format.namedType()));
        }
        return rows;
    }

    private Row find(HttpCall call, String id, Format format) {
        if (id.isEmpty() || id.equals(ServiceKey.DEFAULT_NAMESPACE)) {
            return row(
                    call,
                    format.defaultId(),
                    NamespaceOperator.DEFAULT.name(),
                    NamespaceOperator.DEFAULT.description(),
                    0);
        }
        Namespace namespace = namespaces.find(id);
        if (namespace == null) {
            throw notFound(id);
        }
        return row(call, namespace, format);
    }

    private static RegistryException notFound(String id) {
        return new RegistryException(ErrorCode.NAMESPACE_NOT_FOUND, "namespaceId [ " + id + " ] not exist");
    }

    private Row row(HttpCall call, Namespace namespace, Format format) {
        return row(call, namespace.id(), namespace.name(), namespace.description(), format.namedType());
    }

    private Row row(HttpCall call, String id, String name, String description, int type) {
        int entries = policy.countReadable(call.caller(), id, namespaces.entries(id));
        return new Row(id, name, description.isEmpty() ? null : description, 200, entries, type);
    }
}
