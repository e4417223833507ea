package io.registry.server.diagnostics;

import io.registry.distro.port.DistroClock;
import io.registry.server.auth.Logins;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.event.RegistryEvent;
import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Reason;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reports the addresses whose calls recently failed authentication or authorization. Those that fail to log in with
 * the same name are one problem. It names only users that exist, because people sometimes type their password there.
 *
 * <p><b>Threading</b>: any thread.
 */
public final class DeniedCalls implements Consumer<RegistryEvent>, ProblemSource {

    private static final Duration REPORT_FOR = Duration.ofMinutes(5);

    /** Bounds memory use. Further addresses appear only in the log and the audit log. */
    private static final int CALLERS_MAX = 1_000;

    private static final int NAMED_MAX = 5;

    /** Clients try a failed login again every few seconds. */
    private static final Duration LOGIN_EXPLAINS_FOR = Duration.ofMinutes(1);

    /** {@code call} is the last one, or the failed login at {@code callMillis} that has left the last one without a token. */
    private record Last(
            long count,
            long sinceMillis,
            long atMillis,
            RegistryEvent.Refused call,
            long callMillis,
            String application) {

        Last then(RegistryEvent.Refused next, long nowMillis) {
            boolean explained = isLogin()
                    && next.reason().equals(Logins.NO_LOGIN)
                    && nowMillis - callMillis <= LOGIN_EXPLAINS_FOR.toMillis();
            return new Last(
                    count + 1,
                    sinceMillis,
                    nowMillis,
                    explained ? call : next,
                    explained ? callMillis : nowMillis,
                    declared(next));
        }

        boolean isLogin() {
            return call.action().endsWith("/login");
        }

        String address() {
            return call.origin().address();
        }

        String user() {
            return Objects.requireNonNullElse(call.origin().user(), "");
        }

        /** Equal for the callers that make one problem. */
        List<String> key() {
            return isLogin() && !user().isEmpty() ? List.of("", user()) : List.of(address());
        }
    }

    private final DistroClock clock;
    private final Predicate<String> isUser;
    private final Map<String, Last> callers = new ConcurrentHashMap<>();

    public DeniedCalls(DistroClock clock, Predicate<String> isUser) {
        this.clock = clock;
        this.isUser = isUser;
    }

    @Override
    public void accept(RegistryEvent event) {
        if (event instanceof RegistryEvent.Refused refused) {
            note(refused);
        }
    }

    private void note(RegistryEvent.Refused refused) {
        String caller = refused.origin().address();
        if (callers.size() >= CALLERS_MAX && !callers.containsKey(caller)) {
            return;
        }
        long now = clock.monotonicMillis();
        callers.compute(
                caller,
                (known, before) -> before == null
                        ? new Last(1, clock.wallMillis(), now, refused, now, declared(refused))
                        : before.then(refused, now));
    }

    private static String declared(RegistryEvent.Refused call) {
        return Objects.requireNonNullElse(call.origin().application(), "");
    }

    @Override
    public void collect(Consumer<Problem> found) {
        long now = clock.monotonicMillis();
        callers.values().removeIf(last -> now - last.atMillis() > REPORT_FOR.toMillis());
        for (List<Last> alike : callers.values().stream()
                .sorted(Comparator.comparingLong(Last::sinceMillis))
                .collect(Collectors.groupingBy(Last::key))
                .values()) {
            Last first = alike.get(0);
            Problem problem = alike.size() == 1 ? ofCaller(first) : ofLogins(alike);
            String user = isUser.test(first.user()) ? first.user() : "";
            found.accept(RestrictedValue.USER.addTo(problem.since(first.sinceMillis()), user));
        }
    }

    private static Problem ofCaller(Last last) {
        Map<String, ?> values = Map.of(
                "count",
                last.count(),
                "action",
                UntrustedText.sanitize(last.call().action()),
                "cause",
                last.call().reason());
        Problem problem = switch (last.call().reason()) {
            case RegistryEvent.Refused.EXPIRED -> Reason.LOGIN_EXPIRED.notice(last.address(), values);
            case RegistryEvent.Refused.OTHER_KEY, RegistryEvent.Refused.OTHER_ALGORITHM ->
                Reason.LOGIN_OF_OTHER_KEY.warning(last.address(), values);
            default -> Reason.DENIED.notice(last.address(), values);
        };
        // Only Nacos's clients need these words. The value keeps them, since the console tells the kind of denial by
        // it.
        Problem plain =
                problem.with(problem.text().replace(Logins.UNKNOWN + " ", ""), problem.advice(), problem.values());
        return RestrictedValue.CALLER.addTo(
                RestrictedValue.RESOURCE.addTo(plain, last.call().resource()), last.application());
    }

    private static Problem ofLogins(List<Last> alike) {
        List<String> addresses =
                alike.stream().map(Last::address).sorted().limit(NAMED_MAX).toList();
        return Reason.LOGINS_FAIL.notice(
                addresses.get(0), Map.of("count", alike.size(), "addresses", String.join(", ", addresses)));
    }
}
