package io.registry.server.http;

import io.registry.server.auth.Rule;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The access requirement of a route, and how it is audited. The constants and factories mirror {@link Rule}.
 *
 * @param subject finds the resource that a call accesses
 * @param ruleOfCall chooses the rule for one call: {@code rule}, unless the call is exempt from it
 */
public record Access(Rule rule, Subject subject, Function<HttpCall, Rule> ruleOfCall, Audit audit) {

    public static final Access OPEN = of(Rule.OPEN, Subject.ALL);

    public static final Access ANY_USER = of(Rule.ANY_USER, Subject.ALL);

    public static final Access ANY_CLIENT = of(Rule.ANY_CLIENT, Subject.ALL);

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
        return of(Rule.REGISTER, subject);
    }

    public static Access discover(Subject subject) {
        return of(Rule.DISCOVER, subject);
    }

    public static Access configure(Subject subject) {
        return of(Rule.CONFIGURE, subject);
    }

    public static Access inspect(Subject subject) {
        return of(Rule.INSPECT, subject);
    }

    public static Access operate(Subject subject) {
        return of(Rule.OPERATE, subject);
    }

    public static Access check(Subject subject) {
        return of(Rule.CHECK, subject);
    }

    private static Access of(Rule rule, Subject subject) {
        return new Access(rule, subject, call -> rule, Audit.BY_METHOD);
    }

    /** Returns a copy that exempts the given calls. */
    public Access openWhere(Predicate<HttpCall> calls) {
        return except(calls, Rule.OPEN);
    }

    /** Returns a copy that applies another rule to the given calls. */
    public Access except(Predicate<HttpCall> calls, Rule other) {
        return new Access(rule, subject, call -> calls.test(call) ? other : rule(call), audit);
    }

    /** Returns a copy that admits any user who sends {@link #VISIBLE}. The handler must filter its response. */
    public Access orVisible() {
        return except(call -> call.params().get(VISIBLE), Rule.ANY_USER);
    }

    public Access audited(Audit how) {
        return new Access(rule, subject, ruleOfCall, how);
    }

    Rule rule(HttpCall call) {
        return ruleOfCall.apply(call);
    }
}
