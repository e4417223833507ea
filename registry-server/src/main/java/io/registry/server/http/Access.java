package io.registry.server.http;

import io.registry.server.auth.Rule;
import io.registry.server.auth.Verb;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The access requirement of a route, and how it is audited. The constants and factories mirror {@link Rule}.
 * None of them is for clients: only {@link ClientCalls} makes a route a client call.
 *
 * @param subject finds the resource that a call accesses
 * @param exception gives the rule of a call that is exempt from {@code rule}, and null for any other
 */
public record Access(Rule rule, Subject subject, Function<HttpCall, @Nullable Rule> exception, Audit audit) {

    public static final Access OPEN = of(Rule.OPEN, Subject.ALL);

    public static final Access ANY_USER = of(Rule.ANY_USER, Subject.ALL);

    public static final Access PER_ITEM = of(Rule.PER_ITEM, Subject.ALL).audited(Audit.NONE);

    public static final Access MANAGE_NAMESPACES = of(Rule.MANAGE_NAMESPACES, Subject.ALL);

    public static final Access OWN_ACCOUNT = of(Rule.OWN_ACCOUNT, Subject.ALL);

    public static final Access ADMINISTER = of(Rule.ADMINISTER, Subject.ALL);

    public static final Access SET_CREDENTIALS = of(Rule.SET_CREDENTIALS, Subject.ALL);

    public static final Access CHANGE_ACCOUNTS = of(Rule.CHANGE_ACCOUNTS, Subject.ALL);

    public static final Access METRICS = of(Rule.METRICS, Subject.ALL);

    /** See {@link #orVisible}. */
    public static final Param.Given<Boolean> VISIBLE = Param.bool(
                    "visible", "Admits any user, and shows only what that user may read.")
            .orElse(false);

    public static Access register(Subject subject) {
        return of(new Rule(Rule.Need.OPERATOR, Verb.REGISTER), subject);
    }

    /** Like {@link #operate}, for a handler that audits each entry that it changes. */
    public static Access configure(Subject subject) {
        return operate(subject).audited(Audit.NONE);
    }

    public static Access inspect(Subject subject) {
        return of(Rule.INSPECT, subject);
    }

    public static Access browse(Subject subject) {
        return of(Rule.BROWSE, subject);
    }

    public static Access operate(Subject subject) {
        return of(Rule.OPERATE, subject);
    }

    public static Access check(Subject subject) {
        return of(Rule.CHECK, subject);
    }

    public static Access of(Rule rule, Subject subject) {
        return new Access(rule, subject, call -> null, Audit.BY_METHOD);
    }

    /** Returns a copy that exempts the given calls. */
    public Access openWhere(Predicate<HttpCall> calls) {
        return except(calls, Rule.OPEN);
    }

    /** Returns a copy that applies another rule to the given calls. */
    public Access except(Predicate<HttpCall> calls, Rule other) {
        return new Access(rule, subject, call -> calls.test(call) ? other : exception.apply(call), audit);
    }

    /** Returns a copy that admits any user who sends {@link #VISIBLE}. The handler must filter its response. */
    public Access orVisible() {
        return except(call -> call.params().get(VISIBLE), Rule.ANY_USER);
    }

    public Access audited(Audit how) {
        return new Access(rule, subject, exception, how);
    }

    /** Returns a copy for a client call. Its exceptions keep their rules. */
    Access forClients() {
        return new Access(rule.forClients(), subject, exception, audit);
    }

    Rule rule(HttpCall call) {
        return Objects.requireNonNullElse(exception.apply(call), rule);
    }
}
