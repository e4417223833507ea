package io.registry.client.outlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.registry.api.select.Outliers;
import io.registry.client.outlier.Traffic.Answer;
import io.registry.client.outlier.Traffic.Calls;
import io.registry.client.outlier.Traffic.End;
import io.registry.client.outlier.Traffic.Made;
import io.registry.client.outlier.Traffic.Server;
import io.registry.client.stub.Await;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rule for outliers, as properties of seeded traffic on a virtual clock. The ordinary cases come first.
 * {@code -Dsim.first} and {@code -Dsim.count} choose the seeds, and a failure lists those that break the property.
 */
class OutlierRuleTest {

    private static final int FIRST = Integer.getInteger("sim.first", 0);
    private static final int COUNT = Integer.getInteger("sim.count", 10);

    private static final Answer FAILURE = new Answer(5, End.FAILURE);

    enum Sickness {
        ERRORS(FAILURE),
        SLOW(new Answer(3000, End.SUCCESS)),
        HANGING(new Answer(0, End.NEVER)),
        TIMING_OUT(new Answer(5000, End.FAILURE)),
        REFUSING(new Answer(0, End.FAILURE));

        @SuppressWarnings("ImmutableEnumChecker") // a record of a number and an enum
        private final Answer answer;

        Sickness(Answer answer) {
            this.answer = answer;
        }

        void befall(Server server) {
            server.answer = call -> answer;
        }
    }

    private static double[] equal(int providers) {
        return DoubleStream.generate(() -> 1).limit(providers).toArray();
    }

    private static void forSeeds(double[] weights, Consumer<Traffic> property) {
        List<String> broken = new ArrayList<>();
        for (int seed = FIRST; seed < FIRST + COUNT; seed++) {
            try {
                property.accept(new Traffic(seed, weights));
            } catch (AssertionError e) {
                broken.add("seed " + seed + ": " + e.getMessage());
            }
        }
        assertThat(broken).as("%d of %d seeds", broken.size(), COUNT).isEmpty();
    }

    /** The fault may begin with bad luck for one provider, which then returns soon. */
    private static void assertNoneIsAsideForLong(Traffic traffic) {
        traffic.run(60, 20);
        assertThat(traffic.takenBack).containsExactlyInAnyOrderElementsOf(traffic.setAside);
        traffic.setAside.clear();
        traffic.run(120, 20);
        assertThat(traffic.setAside).isEmpty();
    }

    @Test
    void whileAllAreWellTheChoiceIsTheDraw() {
        forSeeds(new double[] {1, 3, 0.1}, traffic -> {
            traffic.run(30, 20);

            assertThat(traffic.outliers.allWell()).isTrue();
            for (Server drawn : traffic.servers) {
                assertThat(traffic.outliers.choose(traffic.servers, () -> drawn, each -> each.address, each -> 1))
                        .isSameAs(drawn);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"4, 0.01", "4, 0.1", "4, 0.5", "4, 1", "2, 0.25", "20, 0.1"})
    void aBugOnOnePathOfAllSetsNoneAsideForLong(int providers, double shareOfThePath) {
        forSeeds(equal(providers), traffic -> {
            traffic.run(10, 20);
            traffic.onAll(call -> traffic.failingAt(shareOfThePath));

            assertNoneIsAsideForLong(traffic);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void norDoesItIfThePathComesInStepWithTheTurns(int providers) {
        forSeeds(equal(providers), traffic -> {
            traffic.run(10, 20);
            traffic.onAll(call -> call % providers == 0 ? FAILURE : traffic.after(10));

            assertNoneIsAsideForLong(traffic);
        });
    }

    @Test
    void norIfOneProviderHasMostOfTheWeight() {
        forSeeds(new double[] {1, 0.02}, traffic -> {
            traffic.run(10, 20);
            traffic.onAll(call -> FAILURE);

            assertNoneIsAsideForLong(traffic);
        });
    }

    @ParameterizedTest
    @CsvSource({"20, SUCCESS", "4, SUCCESS", "1, SUCCESS", "10, NEVER"})
    void aSlowReportOrALongStreamOnAllSetsNoneAsideForLong(int every, End end) {
        forSeeds(equal(4), traffic -> {
            traffic.run(10, 20);
            traffic.onAll(call -> call % every == 0 ? new Answer(20_000, end) : traffic.after(10));

            assertNoneIsAsideForLong(traffic);
        });
    }

    @ParameterizedTest
    @CsvSource({"1, 20", "3, 20", "1, 500"})
    void aFastCanaryKeepsItsSmallWeight(int others, int rate) {
        forSeeds(equal(others), traffic -> {
            traffic.onAll(call -> traffic.after(900));
            Server canary = traffic.add(0.05 * others);

            Calls calls = traffic.run(3000.0 / rate, rate);

            assertThat(traffic.setAside).isEmpty();
            assertThat(calls.percentTo(canary)).isCloseTo(100 * 0.05 / 1.05, within(2.0));
        });
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 1})
    void aProviderThatIsWarmingUpKeepsItsCalls(double weight) {
        forSeeds(equal(3), traffic -> {
            traffic.run(30, 20);
            double start = traffic.seconds();
            traffic.add(weight).answer = call -> traffic.after(10 + 1800 * Math.exp((start - traffic.seconds()) / 15));

            traffic.run(120, 20);

            assertThat(traffic.setAside).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource
    void theOnlyInstanceIsNeverSetAside(Sickness sickness) {
        forSeeds(equal(1), traffic -> {
            traffic.run(10, 20);
            sickness.befall(traffic.first());

            traffic.run(60, 20);

            assertThat(traffic.setAside).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 1000})
    void aPauseOfTheConsumerSetsNoneAside(int rate) {
        forSeeds(equal(4), traffic -> {
            // Most open calls are then at this provider.
            traffic.first().answer = call -> traffic.after(200);

            for (double seconds : List.of(0.4, 0.6, 3.0, 30.0)) {
                traffic.run(2, rate);
                traffic.pause(seconds);
            }
            traffic.run(2, rate);

            assertThat(traffic.setAside).isEmpty();
        });
    }

    @Test
    void aRollingDeploymentSetsNoneAside() {
        forSeeds(equal(4), traffic -> {
            for (int step = 0; step < 4; step++) {
                traffic.run(15, 20);
                double start = traffic.seconds();
                traffic.add(1).answer = call -> traffic.after(traffic.seconds() - start < 3 ? 1500 : 30);
                traffic.servers.remove(0);
            }
            traffic.run(15, 20);

            assertThat(traffic.setAside).isEmpty();
        });
    }

    @Test
    void providersThatHaveCrashedAndLeftDoNotShieldTheNextOutlier() {
        forSeeds(equal(4), traffic -> {
            for (int step = 0; step < 4; step++) {
                traffic.run(20, 20);
                Sickness.REFUSING.befall(traffic.first());

                assertThat(traffic.run(30, 20).percentBad()).isLessThanOrEqualTo(3);
                traffic.servers.remove(0);
                traffic.add(1);
            }
        });
    }

    @Test
    void oneCallAMinuteWithARareFailureSetsNoneAside() {
        forSeeds(equal(4), traffic -> {
            traffic.onAll(call -> traffic.failingAt(0.02));

            traffic.run(86_400, 1 / 60.0);

            assertThat(traffic.setAside).isEmpty();
        });
    }

    /** A hint or a cluster sends the slow calls to two instances, which then look slow beside the others. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4, 10})
    void instancesThatAreKeptForSlowCallsShareThem(int every) {
        forSeeds(equal(4), traffic -> {
            List<Server> all = List.copyOf(traffic.servers);
            List<Server> forReports = all.subList(0, 2);
            forReports.forEach(server -> server.answer = call -> traffic.after(3000));

            List<Made> reports = new ArrayList<>();
            for (int call = 0; call < 6000; call++) {
                traffic.servers.clear();
                traffic.servers.addAll(call % every == 0 ? forReports : all.subList(2, 4));
                List<Made> made = traffic.run(0.05, 20).all();
                reports.addAll(call % every == 0 ? made : List.of());
            }

            assertThat(new Calls(reports).percentTo(forReports.get(0))).isCloseTo(50, within(10.0));
        });
    }

    @Test
    void cancelledCallsDoNotCount() {
        forSeeds(equal(4), traffic -> {
            traffic.first().answer = call -> new Answer(100, End.CANCELLED);

            traffic.run(60, 20);

            assertThat(traffic.outliers.allWell()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource
    void aSickProviderLosesItsCallsAndGetsThemBackWhenItIsWell(Sickness sickness) {
        forSeeds(equal(4), traffic -> {
            Server sick = traffic.first();
            traffic.run(3, 20);

            sickness.befall(sick);
            assertThat(traffic.run(30, 20).percentBad()).isLessThanOrEqualTo(3);
            assertThat(traffic.run(300, 20).percentBad()).isLessThanOrEqualTo(0.5);
            sick.answer = call -> traffic.after(10);
            traffic.run(40, 20);

            assertThat(traffic.setAside).containsExactly(sick.address);
            assertThat(traffic.takenBack).containsExactly(sick.address);
            assertThat(traffic.run(60, 20).percentTo(sick)).isCloseTo(25, within(6.0));
        });
    }

    @ParameterizedTest
    @EnumSource
    void soDoesOneOfTwo(Sickness sickness) {
        forSeeds(equal(2), traffic -> {
            traffic.run(10, 20);
            sickness.befall(traffic.first());

            assertThat(traffic.run(30, 20).percentBad()).isLessThanOrEqualTo(5);
            assertThat(traffic.run(300, 20).percentBad()).isLessThanOrEqualTo(0.5);
        });
    }

    @ParameterizedTest
    @EnumSource
    void soDoesOneThatIsSickFromItsStart(Sickness sickness) {
        forSeeds(equal(3), traffic -> {
            traffic.run(30, 20);
            sickness.befall(traffic.add(1));

            assertThat(traffic.run(30, 20).percentBad()).isLessThanOrEqualTo(6);
            assertThat(traffic.run(300, 20).percentBad()).isLessThanOrEqualTo(0.5);
        });
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.2, 0.5})
    void aProviderThatFailsSomeOfItsCallsIsFound(double rate) {
        forSeeds(equal(4), traffic -> {
            traffic.run(10, 20);
            traffic.first().answer = call -> traffic.failingAt(rate);

            // Without the rule it would be 25 times the rate.
            assertThat(traffic.run(600, 20).percentBad()).isLessThan(10 * rate);
            assertThat(traffic.setAside).containsOnly(traffic.first().address);
        });
    }

    @Test
    void aSickProviderIsFoundBesideABugOfAll() {
        forSeeds(equal(4), traffic -> {
            traffic.onAll(call -> traffic.failingAt(0.1));
            traffic.run(30, 20);
            Sickness.ERRORS.befall(traffic.first());
            traffic.run(10, 20);

            assertThat(traffic.run(120, 20).percentTo(traffic.first())).isLessThan(2);
        });
    }

    /** Its own trials meet the pauses too. */
    @ParameterizedTest
    @ValueSource(ints = {20, 200})
    void pausesOfTheConsumerBringNoProviderBackThatOnlyFails(int rate) {
        forSeeds(equal(4), traffic -> {
            traffic.onAll(call -> traffic.after(200));
            traffic.first().answer = call -> new Answer(200, End.FAILURE);
            traffic.run(10, rate);

            for (int i = 0; i < 600; i++) {
                traffic.run(traffic.random.nextDouble(0.1, 0.5), rate);
                traffic.pause(1);
            }

            assertThat(traffic.setAside).containsExactly(traffic.first().address);
            assertThat(traffic.takenBack).isEmpty();
        });
    }

    @Test
    void norDoAFewFailuresOfItsPeersBringItBack() {
        forSeeds(equal(4), traffic -> {
            traffic.onAll(call -> traffic.failingAt(0.1));
            Sickness.ERRORS.befall(traffic.first());

            traffic.run(600, 20);

            assertThat(traffic.setAside).contains(traffic.first().address);
            assertThat(traffic.takenBack).doesNotContain(traffic.first().address);
        });
    }

    @ParameterizedTest
    @CsvSource({"ERRORS, ERRORS", "ERRORS, TIMING_OUT", "TIMING_OUT, TIMING_OUT", "HANGING, HANGING", "SLOW, ERRORS"})
    void anOutlierReturnsOnceAllFailAlike(Sickness ofOne, Sickness ofAll) {
        forSeeds(equal(4), traffic -> {
            traffic.run(10, 20);
            ofOne.befall(traffic.first());
            traffic.run(60, 20);
            assertThat(traffic.setAside).containsExactly(traffic.first().address);

            traffic.servers.forEach(ofAll::befall);

            assertNoneIsAsideForLong(traffic);
        });
    }

    @Test
    void aProviderThatHangsIsFoundWhereAllCallsTakeSeconds() {
        forSeeds(equal(4), traffic -> {
            traffic.onAll(call -> traffic.after(2000));
            traffic.run(30, 20);
            Sickness.HANGING.befall(traffic.first());
            traffic.run(15, 20);

            assertThat(traffic.setAside).containsExactly(traffic.first().address);
        });
    }

    @Test
    void atOneCallAMinuteASickProviderIsFoundAndTrialsStayRare() {
        forSeeds(equal(4), traffic -> {
            traffic.run(3600, 1 / 60.0);
            Sickness.ERRORS.befall(traffic.first());

            assertThat(traffic.run(86_400, 1 / 60.0).percentBad()).isLessThan(6);
            assertThat(traffic.setAside).containsOnly(traffic.first().address);
        });
    }

    @Test
    void theOthersKeepTheProportionsOfTheirWeights() {
        forSeeds(new double[] {10_000, 1, 3}, traffic -> {
            traffic.first().weight = 1;
            traffic.run(10, 20);
            Sickness.ERRORS.befall(traffic.first());
            traffic.run(10, 20);
            traffic.first().weight = 10_000;

            assertThat(traffic.run(100, 20).percentTo(traffic.servers.get(2))).isCloseTo(75, within(5.0));
        });
    }

    @Test
    void atMostHalfAreAvoidedAndNeverTheLast() {
        forSeeds(equal(4), traffic -> {
            List<Server> sick = List.copyOf(traffic.servers.subList(0, 3));
            for (Server each : sick) {
                traffic.run(20, 20);
                Sickness.ERRORS.befall(each);
            }
            traffic.run(20, 20);

            assertThat(traffic.run(60, 20).percentTo(traffic.servers.get(3))).isCloseTo(50, within(7.0));

            traffic.servers.retainAll(sick.subList(0, 1));
            assertThat(traffic.run(1, 20).percentTo(sick.get(0))).isEqualTo(100);
        });
    }

    @Test
    void aCallWhoseEndIsNeverReportedAndAnAddressThatHasLeftAreForgotten() {
        Traffic traffic = new Traffic(0, 1);
        String address = "10.0.0.2:" + traffic.random.nextInt(1000);
        WeakReference<Outliers.Call> call = new WeakReference<>(traffic.outliers.begin(address));
        WeakReference<String> left = new WeakReference<>(address);
        address = null;

        traffic.run(7200, 0.1);

        Await.until("nothing refers to them", () -> {
            System.gc();
            return call.get() == null && left.get() == null;
        });
    }
}
