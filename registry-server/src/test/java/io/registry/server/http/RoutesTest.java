package io.registry.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class RoutesTest {

    private static final Param<String> NAME = Param.text("name", "A name.");
    private static final Operation ANY =
            Operation.of("Does nothing.", call -> Response.OK).params(NAME);

    private boolean ready;
    private final Routes routes =
            new Routes(() -> ready).mount("/shop", Dialect.JSON).mount("/shop/probe/", Dialect.JSON, Gate.OPEN);

    RoutesTest() {
        routes.under("/shop", Access.OPEN)
                .get("/order", ANY)
                .post("/order", ANY)
                .get("/probe/live", ANY)
                .get("/shelf/{id}", ANY)
                .get("/shelf/{id}/item/{name}", ANY);
    }

    private Route route(String path) {
        return Objects.requireNonNull(routes.find("GET", path));
    }

    private HttpCall call(String path, String query) {
        return new HttpCall("GET", path, Params.parse(query, new byte[0]), name -> null, "127.0.0.1").on(route(path));
    }

    private boolean isOpen(String path) {
        return route(path).mount().gate().refusal("GET", path, path) == null;
    }

    @Test
    void exactPathsAreFoundWithAllTheirMethods() {
        assertThat(routes.at("/shop/order")).containsOnlyKeys("GET", "POST");
        assertThat(routes.at("/shop/order/x")).isEmpty();
        assertThat(routes.at("/shop")).isEmpty();
    }

    @Test
    void aVariableStandsForOneSegment() {
        assertThat(routes.at("/shop/shelf/1")).containsOnlyKeys("GET");
        assertThat(routes.at("/shop/shelf/1/item/a%20b")).containsOnlyKeys("GET");
        assertThat(routes.at("/shop/shelf/1/item")).isEmpty();
        assertThat(routes.at("/shop/shelf")).isEmpty();
    }

    @Test
    void aVariableIsDecodedAndTheQueryCannotReplaceIt() {
        assertThat(call("/shop/shelf/1/item/b%40%40c+d", "name=other").variable(NAME))
                .isEqualTo("b@@c+d");
    }

    @Test
    void aPrefixIsClosedUntilTheNodeIsReadyUnlessALongerOneHasItsOwnGate() {
        assertThat(isOpen("/shop/order")).isFalse();
        assertThat(isOpen("/shop/probe/live")).isTrue();
        ready = true;
        assertThat(isOpen("/shop/order")).isTrue();
    }

    @Test
    void theJsonDialectTellsNotReadyFromDenied() {
        Response closed = Objects.requireNonNull(
                route("/shop/order").mount().gate().refusal("GET", "/shop/order", "/shop/order"));

        assertThat(closed.status()).isEqualTo(503);
        assertThat(closed.body()).contains("not ready");
        assertThat(Dialect.JSON.denied("/shop/order", false, "no login").status())
                .isEqualTo(403);
    }

    @Test
    void mistakesInTheTableStopTheStart() {
        RouteGroup root = routes.under("", Access.OPEN);
        assertThatIllegalStateException()
                .isThrownBy(() -> root.get("/shop/order", ANY))
                .withMessageContaining("once");
        assertThatIllegalStateException()
                .isThrownBy(() -> root.get("/shopping", ANY))
                .withMessageContaining("mounted");
        assertThatIllegalStateException().isThrownBy(() -> routes.mount("/shop", Dialect.JSON));
        assertThatIllegalStateException().isThrownBy(() -> routes.mount("/shop/order", Dialect.JSON));
    }

    @Test
    void readingAnUndeclaredParameterFailsInTests() {
        Params params = call("/shop/order", "name=a&other=b").params();
        assertThat(params.get(NAME)).isEqualTo("a");
        assertThatThrownBy(() -> params.get(Param.text("other", "Another."))).isInstanceOf(AssertionError.class);
    }
}
