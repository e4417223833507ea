package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;

/** A bean that cannot start while its partner is away follows by itself when the partner is back. */
@Tag("spring")
class PassingFailuresIT extends WithImports {

    private static final String ORDERS = "orders.properties";

    static class Partner {
        final AtomicInteger refusalsLeft = new AtomicInteger();
        final AtomicInteger refusals = new AtomicInteger();
        volatile RuntimeException refusal = new IllegalStateException("the partner has answered 503");

        void logIn() {
            if (refusalsLeft.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                refusals.incrementAndGet();
                throw refusal;
            }
        }
    }

    static class Account {
        private final Partner partner;
        volatile int user;
        volatile int quota;
        volatile String login = "none";
        final AtomicInteger logouts = new AtomicInteger();

        Account(Partner partner) {
            this.partner = partner;
        }

        public void setUser(int user) {
            this.user = user;
        }

        public void setQuota(int quota) {
            this.quota = quota;
        }

        @PostConstruct
        void logIn() {
            partner.logIn();
            Assert.isTrue(quota >= 0, "the quota is negative");
            login = user + " with " + quota;
        }

        @PreDestroy
        void logOut() {
            login = "none";
            logouts.incrementAndGet();
        }
    }

    static class Session extends Scoped implements AutoCloseable {
        Session(int size) {
            super(size);
        }

        @Override
        public void close() {}
    }

    static class Beans {
        final Partner partner = new Partner();

        @Bean
        @ConfigurationProperties("account")
        Account account() {
            return new Account(partner);
        }

        @Bean
        @RefreshScope
        Scoped derived(Account account) {
            return new Scoped(account.user);
        }

        @Bean
        @RefreshScope
        Session session(@Value("${slots:0}") int slots) {
            partner.logIn();
            return new Session(slots);
        }
    }

    private App startRefusing(int calls) {
        publish(ORDERS, "account.user=1");
        App app = start(application -> application.addPrimarySources(List.of(Beans.class)), "registry:" + ORDERS);
        assertThat(app.context().getBean(Session.class).size()).isZero();
        partner(app).refusalsLeft.set(calls);
        return app;
    }

    private static Partner partner(App app) {
        return app.context().getBean(Beans.class).partner;
    }

    private static void awaitLogin(App app, String login) {
        Account account = app.context().getBean(Account.class);
        await(login, () -> account.login.equals(login) && app.restartNeeded().isEmpty());
        app.awaitHeldBack("nothing");
    }

    @Test
    void aTextIsTriedAgainAfterOneFailureOfAnInitCallback() {
        App app = startRefusing(1);

        publish(ORDERS, "account.user=2");

        awaitLogin(app, "2 with 0");
    }

    @Test
    void aBeanCatchesUpWithAllChangesThatItHasMissedAndHoldsBackNoOther() {
        App app = startRefusing(Integer.MAX_VALUE);
        Account account = app.context().getBean(Account.class);

        assertThat(restartNeededAfter(app, ORDERS, "account.user=2\nshop.limit=2"))
                .containsExactly("account");
        assertThat(restartNeededAfter(app, ORDERS, "account.user=2\naccount.quota=5\nshop.limit=3"))
                .containsExactly("account");
        assertThat(app.shop().limit).isEqualTo(3);
        await("the values of the start", () -> account.user == 1 && account.quota == 0);
        partner(app).refusalsLeft.set(0);

        awaitLogin(app, "2 with 5");
        assertThat(app.context().getBean("derived", Scoped.class).size()).isEqualTo(2);
    }

    @Test
    void attemptsInVainTouchNoOtherBeanAndPublishNoEvent() {
        App app = startRefusing(Integer.MAX_VALUE);
        restartNeededAfter(app, ORDERS, "account.user=2");
        int refusals = partner(app).refusals.get();

        await("two more attempts", () -> partner(app).refusals.get() > refusals + 2);

        assertThat(app.context().getBean(Application.class).changes).hasSize(1);
        assertThat(logs.with("WARN a bean cannot follow")).hasSize(1);
        assertThat(app.restartNeeded()).containsExactly("account");
    }

    @Test
    void aBeanThatWasLeftDestroyedStartsAgainEvenIfTheTextWasTakenBack() {
        App app = startRefusing(Integer.MAX_VALUE);
        partner(app).refusal = new UncheckedIOException(new ConnectException());
        publish(ORDERS, "account.user=2");
        app.awaitHeldBack("ConnectException");
        publish(ORDERS, "account.user=1");
        app.awaitHeldBack("nothing");
        assertThat(app.restartNeeded()).containsExactly("account");

        partner(app).refusalsLeft.set(0);

        awaitLogin(app, "1 with 0");
    }

    @Test
    void aBadValueThatTheFailureHasHiddenNeverStaysInTheBean() {
        App app = startRefusing(Integer.MAX_VALUE);
        Account account = app.context().getBean(Account.class);
        restartNeededAfter(app, ORDERS, "account.user=2\naccount.quota=-1");

        partner(app).refusalsLeft.set(0);

        await("the values of the start", () -> account.login.equals("1 with 0"));
        assertThat(app.restartNeeded()).containsExactly("account");
        publish(ORDERS, "account.user=2\naccount.quota=1");
        awaitLogin(app, "2 with 1");
    }

    @Test
    void aValueThatAnInitCallbackCallsIllegalIsNotTriedAgain() {
        App rejecting = startRefusing(0);
        App recovering = startRefusing(2);
        App clock = startRefusing(Integer.MAX_VALUE);

        publish(ORDERS, "account.user=2\naccount.quota=-1");

        rejecting.awaitHeldBack("IllegalArgumentException");
        await("three more attempts", () -> partner(clock).refusals.get() >= 8);
        // An attempt destroys the bean once for the new values, and once for the old.
        assertThat(rejecting.context().getBean(Account.class).logouts).hasValue(2);
        assertThat(recovering.context().getBean(Account.class).logouts).hasValue(4);
        assertThat(recovering.restartNeeded()).containsExactly("account");
    }

    @Test
    void aScopedClientCatchesUp() {
        App app = startRefusing(Integer.MAX_VALUE);
        assertThat(restartNeededAfter(app, ORDERS, "account.user=1\nslots=2")).containsExactly("session");

        partner(app).refusalsLeft.set(0);

        await("replaced", () -> app.context().getBean(Session.class).size() == 2);
        await("no longer named", () -> app.restartNeeded().isEmpty());
    }
}
