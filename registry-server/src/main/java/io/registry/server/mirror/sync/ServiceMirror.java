package io.registry.server.mirror.sync;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Instance;
import io.registry.api.model.InstanceKey;
import io.registry.api.model.ServiceKey;
import io.registry.proto.payload.WireService;
import io.registry.server.core.command.ImportOperator;
import io.registry.server.core.service.Framework;
import io.registry.server.core.service.MassLossConfig;
import io.registry.server.mirror.sync.MirrorStatus.Reason;
import io.registry.server.mirror.sync.MirrorStatus.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Carries out for one service what {@link ServiceImport} and {@link ServiceExport} decide. An event only notes what has
 * changed and asks for a turn; the requests start in {@link #advanceImport} and {@link #advanceRemote}.
 *
 * <p><b>Threading</b>: on the client loop.
 */
final class ServiceMirror implements RemoteList.Listener {

    private static final long PUBLISH_RETRY_MILLIS = 2_000;

    /**
     * What the services of a namespace share.
     *
     * @param source names the namespace on the other side; see {@link MirrorConfig#source}
     * @param wake asks for a turn
     */
    record Shared(
            MirrorConfig config,
            MassLossConfig guard,
            String source,
            Local local,
            Remote remote,
            ExportConnections connections,
            Totals totals,
            LongSupplier nowMillis,
            Consumer<ServiceMirror> wake) {}

    private final ServiceKey key;
    private final Shared shared;
    private final ServiceImport imports;
    private final Overlap overlap = new Overlap();
    private RemoteList list;
    private ServiceExport exports;

    private boolean listedThere;
    private Map<InstanceKey, Set<Framework>> healthyThere = Map.of();
    private boolean exportsChanged = true;

    private boolean importsChanged;
    private boolean publishing;
    private long republishMillis = Long.MAX_VALUE;
    private List<Instance> published = List.of();
    private int imported;
    private List<Refusal> notImported = List.of();

    ServiceMirror(ServiceKey key, Shared shared) {
        this.key = key;
        this.shared = shared;
        this.imports = new ServiceImport(shared.config().hold(), shared.config().settle());
        this.list = new RemoteList(key, shared.remote(), shared.totals(), shared.nowMillis(), this);
        this.exports = newExport();
    }

    private ServiceExport newExport() {
        return new ServiceExport(key, copy -> shared.local().substitute(key, copy));
    }

    /** Takes note of whether the other side's list of services has this one. */
    void listedThere(boolean listed) {
        if (listed != listedThere) {
            listedThere = listed;
            wake();
        }
    }

    void changedHere() {
        exportsChanged = true;
        wake();
    }

    /** Takes a push; returns whether the list is kept. */
    boolean pushed(WireService pushed) {
        wake();
        return list.pushed(pushed);
    }

    void withheld(RegistryException cause) {
        list.fail(cause);
    }

    /** Forgets what hung on the connection that has ended. */
    void lost() {
        list.close();
        list = new RemoteList(key, shared.remote(), shared.totals(), shared.nowMillis(), this);
        wake();
    }

    /** Starts the export anew, for another connection. */
    void exportAgain() {
        exports = newExport();
        changedHere();
    }

    @Override
    public void listed(List<Instance> instances) {
        List<Instance> copies = Copies.of(key, instances);
        if (shared.config().imports()) {
            imports.listed(copies, shared.remote().guardsLosses() ? null : shared.guard(), now());
            importsChanged = true;
        }
        healthyThere(copies.stream().filter(Instance::healthy).collect(Collectors.toMap(Instance::key, Framework::in)));
    }

    @Override
    public void interrupted() {
        imports.cut(now());
        healthyThere(Map.of());
    }

    private void healthyThere(Map<InstanceKey, Set<Framework>> frameworks) {
        exportsChanged |= !frameworks.equals(healthyThere);
        healthyThere = frameworks;
    }

    @Override
    public void answered() {
        wake();
    }

    /** See {@link ServiceImport#retainOnly}. */
    void retainOnly(Function<ServiceKey, List<Instance>> confirmed) {
        if (imports.retained() > 0 && imports.retainOnly(confirmed.apply(key))) {
            importsChanged = true;
            wake();
        }
    }

    /** Asks for a turn if a time is over. */
    void tick(long nowMillis) {
        importsChanged |= imports.expire(nowMillis) || republishMillis <= nowMillis;
        exportsChanged |= overlap.isDue(nowMillis);
        if (importsChanged || exportsChanged || exports.isDue(nowMillis) || list.isDue(nowMillis)) {
            wake();
        }
    }

    /** Writes the imports here, if they have changed. */
    void advanceImport() {
        if (!importsChanged || publishing) {
            return;
        }
        importsChanged = false;
        List<Instance> copies = imports.copies();
        if (copies.equals(published) && republishMillis == Long.MAX_VALUE) {
            return;
        }
        publishing = true;
        published = copies;
        republishMillis = Long.MAX_VALUE;
        shared.local().publish(shared.source(), key, copies, this::published, this::notPublished);
    }

    private void published(ImportOperator.Imported result) {
        List<Refusal> refusals = new ArrayList<>();
        result.invalid()
                .forEach((instance, cause) ->
                        refusals.add(new Refusal(key, instance, false, Reason.INVALID, message(cause))));
        RegistryException noRoom = result.noRoom();
        if (noRoom != null) {
            refusals.add(importRefusal(noRoom));
            republishMillis = now() + PUBLISH_RETRY_MILLIS;
        }
        imported = result.instances();
        notImported = refusals;
        publishing = false;
        wake();
    }

    private void notPublished(RegistryException cause) {
        notImported = List.of(importRefusal(cause));
        republishMillis = now() + PUBLISH_RETRY_MILLIS;
        publishing = false;
    }

    /** Sends what the other side should get now. */
    void advanceRemote() {
        list.advance(isWanted());
        if (!shared.config().exports()) {
            exportsChanged = false;
            return;
        }
        if (exports.isWriting()) {
            return;
        }
        if (exportsChanged && !shared.local().isBehind()) {
            exportsChanged = false;
            exports.want(overlap.filter(shared.local().exports(key), healthyThere, now()));
        }
        if (!exports.isEmpty()) {
            shared.connections().enqueue(this);
        } else if (shared.connections().release(this)) {
            exports = newExport();
        }
    }

    /** Sends the next write, if there is one. Its answer may come after the connection was retired. */
    void write(Remote connection) {
        ServiceExport export = exports;
        ServiceExport.Write write = export.next(now());
        if (write != null) {
            shared.totals().writes++;
            connection.write(key, write, () -> written(export), cause -> notWritten(export, cause));
        }
    }

    /** Returns whether the other side has all that it takes, since {@link #exportAgain}. */
    boolean isExported() {
        return exports.hasCaughtUp() || (exports.isEmpty() && (!exportsChanged || !isWanted()));
    }

    private void written(ServiceExport export) {
        export.accepted();
        wake();
    }

    private void notWritten(ServiceExport export, RegistryException cause) {
        shared.totals().refusedWrites++;
        if (cause.code() == ErrorCode.INVALID_PARAMETER || cause.code() == ErrorCode.OVER_LIMIT) {
            export.rejected(reason(cause), message(cause), now());
        } else {
            export.failed(reason(cause), message(cause), now());
        }
        wake();
    }

    /** An export needs the other side's list too, for {@link Overlap}. */
    private boolean isWanted() {
        return listedThere || !imports.isEmpty() || shared.local().hasInstances(key);
    }

    /** Returns whether neither side has anything of this service, so that it can be forgotten. */
    boolean isUnused() {
        return list.isIdle() && exports.isEmpty() && published.isEmpty() && !isPublishing() && !isWanted();
    }

    /** Returns whether the other side's list has come and is written here. */
    boolean isComplete() {
        return (list.isAnswered() || !isWanted()) && !isPublishing();
    }

    private boolean isPublishing() {
        return publishing || importsChanged || (republishMillis != Long.MAX_VALUE && published.isEmpty());
    }

    ServiceImport imports() {
        return imports;
    }

    ServiceExport exports() {
        return exports;
    }

    /** Returns how many imports are listed here. */
    int imported() {
        return imported;
    }

    void refusals(Consumer<Refusal> each) {
        RegistryException failure = list.failure();
        if (failure != null && shared.config().imports()) {
            each.accept(importRefusal(failure));
        }
        notImported.forEach(each);
        exports.refusals(each);
    }

    private Refusal importRefusal(RegistryException cause) {
        return new Refusal(key, null, false, reason(cause), message(cause));
    }

    private static Reason reason(RegistryException cause) {
        return switch (cause.code()) {
            case KIND_MISMATCH -> Reason.PERSISTENT;
            // Over gRPC, only the text tells this cause from the others.
            case INVALID_PARAMETER ->
                message(cause).contains("is persistent service") ? Reason.PERSISTENT : Reason.INVALID;
            case FORBIDDEN -> Reason.DENIED;
            case OVER_LIMIT, OVERLOADED -> Reason.LIMIT;
            default -> Reason.FAILED;
        };
    }

    private static String message(RegistryException cause) {
        return String.valueOf(cause.getMessage());
    }

    private void wake() {
        shared.wake().accept(this);
    }

    private long now() {
        return shared.nowMillis().getAsLong();
    }
}
