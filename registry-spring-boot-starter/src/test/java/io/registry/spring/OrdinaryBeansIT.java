package io.registry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.spring.OrdinaryBeans.Outside;
import io.registry.spring.OrdinaryBeans.Plain;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a change does to each of the {@link OrdinaryBeans}. The table has the outcomes that this test has with the
 * released starters. A bean must get the better of them, unless the table says why it waits instead.
 */
@Tag("spring")
class OrdinaryBeansIT extends WithImports {

    private static final Logger log = LoggerFactory.getLogger(OrdinaryBeansIT.class);

    private static final String ORDERS = "orders.properties";

    /** From the best to the worst. */
    enum Outcome {
        /** The new value is in effect. */
        FOLLOWS,
        /** The health names a bean, and nothing has come to harm. */
        WAITS,
        /** The old value is in effect, and the health does not say so. */
        STALE,
        /** Work is lost or done twice, a resource stays closed, or the whole text is rejected. */
        HARMED
    }

    @AfterEach
    void resetWhatIsOutside() {
        stopAll();
        Outside.reset();
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/ordinary-beans.txt", delimiter = '|')
    void aBeanGetsTheBetterOfItsReleasedOutcomes(String bean, Outcome in110, Outcome in120, @Nullable String whyItWaits)
            throws Exception {
        Outcome expected = whyItWaits != null ? Outcome.WAITS : Collections.min(List.of(in110, in120));
        Class<?> type = Class.forName(OrdinaryBeans.class.getName() + "$" + bean);
        publish(ORDERS, "shop.limit=2");
        App app = start(
                application -> application.addPrimarySources(List.of(type, OrdinaryBeans.Neighbours.class)),
                "registry:" + ORDERS);
        assertThat(app.context().getBean(Plain.class).inEffect()).isEqualTo(2);

        List<Outcome> outcomes = new ArrayList<>();
        for (int limit : List.of(3, 1, 2)) {
            outcomes.add(outcomeOf(app, limit));
        }
        // Whatever the starter has put off happens now.
        app.context().close();

        assertThat(Outside.BORROWED.values()).as("the borrowed executors").noneMatch(ExecutorService::isShutdown);
        assertThat(outcomes).containsExactly(expected, expected, Outcome.FOLLOWS);
    }

    private Outcome outcomeOf(App app, int limit) {
        Plain bean = app.context().getBean(Plain.class);
        try {
            bean.beginWork();
            List<?> named = restartNeededAfter(app, ORDERS, "shop.limit=" + limit);
            int inEffect = bean.inEffect();
            if (Outside.POOLS.values().stream().anyMatch(ExecutorService::isShutdown)) {
                return Outcome.HARMED;
            }
            if (!named.isEmpty()) {
                return Outcome.WAITS;
            }
            return inEffect == limit ? Outcome.FOLLOWS : Outcome.STALE;
        } catch (Exception | AssertionError e) {
            log.info("the bean has come to harm", e);
            return Outcome.HARMED;
        }
    }
}
