package io.registry.server.compat;

import io.registry.server.cli.Shell;
import io.registry.server.testkit.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * A consumer that keeps calling, and two providers. One provider is drained as a standby, so calls fail as soon as the
 * other is missing from the consumer's list.
 */
final class ServiceInUse implements AutoCloseable {

    private static final Duration BETWEEN_CALLS = Duration.ofMillis(100);

    /** So many answers in a row from one of two providers are no chance. */
    private static final int ALONE = 25;

    /** The east has the lower addresses. */
    private static final Comparator<Framework.Provider> BY_HOST = Comparator.comparing(Framework.Provider::host);

    private static final int ACTIVE = 0;
    private static final int STANDBY = 1;

    private final Framework framework;
    private final Shell operator;
    private final SteadyCalls calls;
    private final List<Framework.Provider> providers = new ArrayList<>();
    private final List<Framework.Provider> stopped = new ArrayList<>();

    ServiceInUse(Framework framework, Shell operator) {
        this.framework = framework;
        this.operator = operator;
        this.calls = new SteadyCalls(framework.startConsumer(), BETWEEN_CALLS);
    }

    /** Starts a provider in the zone {@code east} and one in {@code west}, and begins the calls. */
    void start() {
        providers.add(startEast());
        providers.add(framework.startProvider("west", "127.2.0.1", false));
        calls.begin(framework.call());
        drainStandby();
    }

    /** Moves the calls to the standby, which takes its registration, two writes, and two pushes to the consumer. */
    void switchOver() {
        undrainStandby();
        Collections.swap(providers, ACTIVE, STANDBY);
        drainStandby();
    }

    /** Replaces the provider in the east on its host, and the one in the west as a pod. */
    void redeploy(DeployGuide guide) {
        undrainStandby();
        Framework.Provider oldEast = east();
        Framework.Provider oldWest = west();
        awaitAnswers(guide.restart(oldEast, () -> keep(startEast())), 1);
        awaitAnswers(keep(framework.startProvider("west", "127.2.0.2", false)), 1);
        guide.deletePod(oldWest);
        stopped.addAll(List.of(oldEast, oldWest));
        providers.removeAll(stopped);
        drainStandby();
    }

    List<Framework.Provider> stopped() {
        return List.copyOf(stopped);
    }

    Framework.Provider east() {
        return Collections.min(providers, BY_HOST);
    }

    Framework.Provider west() {
        return Collections.max(providers, BY_HOST);
    }

    /** Returns the name of the service with its group. */
    String name() {
        return framework.service();
    }

    /** Returns the ids of the connections that a member lists a provider for. */
    List<String> publishers(TestServer member) {
        String[] name = name().split("@@", 2);
        return member.http()
                .get("/v3/admin/ns/client/service/publisher/list", "groupName", name[0], "serviceName", name[1])
                .data()
                .valueStream()
                .map(row -> row.required("clientId").asString())
                .toList();
    }

    void assertNoFailure() {
        calls.assertNoFailure();
    }

    @Override
    public String toString() {
        return framework.getClass().getSimpleName() + ": " + calls.summary();
    }

    @Override
    public void close() {
        calls.close();
        providers.forEach(each -> each.process().close());
    }

    private Framework.Provider startEast() {
        return framework.startProvider("east", "127.1.0.1", false);
    }

    private Framework.Provider keep(Framework.Provider provider) {
        providers.add(provider);
        return provider;
    }

    private void drainStandby() {
        operator.ok("drain", providers.get(STANDBY).host());
        awaitAnswers(providers.get(ACTIVE), ALONE);
    }

    private void undrainStandby() {
        operator.ok("undrain", providers.get(STANDBY).host());
        awaitAnswers(providers.get(STANDBY), 1);
    }

    private void awaitAnswers(Framework.Provider provider, int times) {
        calls.awaitAnswers(framework.call(), provider, times);
    }
}
