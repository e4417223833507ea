package io.registry.spring;

import static io.registry.spring.Applications.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.annotation.PostConstruct;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.util.Assert;

/** The handles of records. {@link ChangeSetIT} changes several together. */
@Tag("spring")
class LiveIT extends WithImports {

    private static final String ORDERS = "orders.properties";

    @RegisterExtension
    final Logs analyses = new Logs("org.springframework.boot.diagnostics");

    @ConfigurationProperties("cart")
    record Cart(int limit) {}

    @ConfigurationProperties("tax")
    static class Tax {
        final int percent;
        double factor;

        Tax(int percent) {
            this.percent = percent;
        }

        @PostConstruct
        void derive() {
            factor = 1 + percent / 100.0;
        }
    }

    @EnableConfigurationProperties({Cart.class, Tax.class})
    record Checkout(Live<Cart> cart, Live<Tax> tax) {}

    record Direct(Cart cart) {}

    @Lazy
    @EnableConfigurationProperties(Cart.class)
    record Late(Live<Cart> cart) {}

    static class Partners {
        @Bean
        @RefreshScope
        Pool pool(Live<Cart> cart) {
            Assert.isTrue(cart.get().limit != 13, "unlucky");
            return new Pool(cart.get().limit);
        }

        @EventListener
        void changed(EnvironmentChangeEvent event) {
            Assert.isTrue(!event.getKeys().contains("veto"), "veto");
        }
    }

    static class Pool {
        private final int size;

        Pool(int size) {
            this.size = size;
        }

        int size() {
            return size;
        }
    }

    static class Fixed {
        @Bean
        Live<Cart> fixed() {
            return Live.of(new Cart(7));
        }
    }

    record OfSetters(Live<Shop> shop) {}

    private App startWith(List<Class<?>> beans, String... settings) {
        publish(ORDERS, "cart.limit=1");
        return start(application -> application.addPrimarySources(beans), "registry:" + ORDERS, settings);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHandleFollowsAndTellsItsListenersOfEachNewInstance(boolean refresh) {
        App app = startWith(List.of(Checkout.class), "spring.cloud.refresh.enabled=" + refresh);
        Checkout checkout = app.context().getBean(Checkout.class);
        List<String> heard = new CopyOnWriteArrayList<>();
        Consumer<Cart> listener = cart -> heard.add(cart.limit + " " + checkout.tax.get().factor);
        checkout.cart.subscribe(cart -> Assert.state(cart.limit != 2, "a bug"));
        checkout.cart.subscribe(listener);

        assertThat(restartNeededAfter(app, ORDERS, "cart.limit=2\ntax.percent=50"))
                .isEmpty();
        restartNeededAfter(app, ORDERS, "cart.limit=2\ncart.unknown=1");
        checkout.cart.unsubscribe(listener);
        restartNeededAfter(app, ORDERS, "other=1");

        assertThat(heard).containsExactly("1 1.0", "2 1.5");
        assertThat(checkout.cart.get()).isEqualTo(new Cart(0));
        assertThat(logs.with("has failed: java.lang.IllegalStateException")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecordThatIsAlsoInjectedDirectlyWaitsForARestart(boolean refresh) {
        App app = startWith(List.of(Checkout.class, Direct.class), "spring.cloud.refresh.enabled=" + refresh);

        assertThat(restartNeededAfter(app, ORDERS, "cart.limit=2\ntax.percent=1"))
                .containsExactly("cart-" + Cart.class.getName());
        assertThat(app.context().getBean(Checkout.class).cart.get()).isEqualTo(new Cart(2));
        assertThat(restartNeededAfter(app, ORDERS, "cart.limit=1")).isEmpty();
    }

    @Test
    void aHandleThatIsFirstInjectedAfterAChangeHasTheLatestInstance() {
        App app = startWith(List.of(Late.class));

        restartNeededAfter(app, ORDERS, "cart.limit=2");

        assertThat(app.context().getBean(Late.class).cart.get()).isEqualTo(new Cart(2));
    }

    @Test
    void aScopedBeanFollowsItsHandleAndALateRejectionReachesNoHandle() {
        App app = startWith(List.of(Checkout.class, Partners.class));
        Live<Cart> cart = app.context().getBean(Checkout.class).cart;
        Pool pool = app.context().getBean("pool", Pool.class);
        List<Cart> heard = new CopyOnWriteArrayList<>();
        cart.subscribe(heard::add);

        publish(ORDERS, "cart.limit=13");
        app.awaitHeldBack("bean=scopedTarget.pool property=cart.limit");
        publish(ORDERS, "cart.limit=14\nveto=1");
        await("rejected by the listener", () -> !app.heldBack().contains("pool"));
        assertThat(List.of(cart.get().limit, pool.size())).containsExactly(1, 1);

        assertThat(restartNeededAfter(app, ORDERS, "cart.limit=2")).isEmpty();
        assertThat(pool.size()).isEqualTo(2);
        assertThat(heard).containsExactly(new Cart(1), new Cart(2));
    }

    @Test
    void withoutTheClientAHandleHasTheLocalValuesOrThoseOfATest() {
        String[] local = {"registry.client.enabled=false", "cart.limit=5"};

        assertThat(List.of(List.<Class<?>>of(Checkout.class), List.<Class<?>>of(Checkout.class, Fixed.class)))
                .map(beans -> startWith(beans, local).context().getBean(Checkout.class))
                .map(checkout -> checkout.cart.get())
                .containsExactly(new Cart(5), new Cart(7));
    }

    @Test
    void aHandleOfAClassWithSettersFailsTheStartAndSaysWhy() {
        publish(ORDERS, "shop.limit=1");
        Consumer<SpringApplication> setup = application -> {
            application.addPrimarySources(List.of(OfSetters.class));
            application.addInitializers(context -> analyses.attach());
        };

        assertThatThrownBy(() -> start(setup, "registry:" + ORDERS))
                .hasRootCauseInstanceOf(NoSuchBeanDefinitionException.class);

        assertThat(analyses.with("There is no handle for " + Shop.class.getName()))
                .hasSize(1);
    }
}
