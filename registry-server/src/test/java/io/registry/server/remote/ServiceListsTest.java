package io.registry.server.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.model.ServiceKey;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceListsTest {

    private static final ServiceKey CARTS = new ServiceKey("dev", "SHOP", "carts");

    @ParameterizedTest
    @ValueSource(strings = {"services", "META-INF/services"})
    void namesAreReadUnderEitherKey(String key) throws RemoteException {
        byte[] body = bytes("{'" + key + "':{'dev':['SHOP@@carts']},'count':1}");

        assertThat(ServiceLists.ofNames(body)).isEqualTo(Map.of("dev", Set.of(CARTS)));
    }

    @Test
    void theListsOfNacos3AreRead() throws RemoteException {
        byte[] namespaces = bytes("{'code':0,'data':[{'namespace':'','quota':200},{'namespace':'dev'}]}");
        byte[] page = bytes("{'code':0,'data':{'pageItems':[{'name':'carts','groupName':'SHOP','ipCount':1}]}}");

        assertThat(ServiceLists.ofNamespaces(namespaces)).containsExactly("public", "dev");
        assertThat(ServiceLists.ofPage("dev", page)).containsExactly(CARTS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "<html>",
                "{}",
                "{'data':'busy'}",
                "{'services':{'dev':['carts']},'data':[null]}",
                "{'services':{'dev':[null]},'data':{'pageItems':[{}]}}"
            })
    void anythingElseIsNoEmptyList(String text) {
        byte[] body = bytes(text);

        assertThatThrownBy(() -> ServiceLists.ofNames(body)).isInstanceOf(RemoteException.class);
        assertThatThrownBy(() -> ServiceLists.ofNamespaces(body)).isInstanceOf(RemoteException.class);
        assertThatThrownBy(() -> ServiceLists.ofPage("dev", body)).isInstanceOf(RemoteException.class);
    }

    @Test
    void farMoreNamesThanCanBeMirroredAreNotDecoded() {
        byte[] body = bytes("{'services':{'dev':[" + "'G@@s',".repeat(300_000) + "'G@@s']}}");

        assertThatThrownBy(() -> ServiceLists.ofNames(body)).hasMessageContaining("too long");
    }

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }
}
