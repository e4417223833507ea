package io.registry.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FormatCheckTest {

    private static void check(String path, String query, NacosDialect dialect) {
        FormatCheck.check(
                new HttpCall("GET", path, Params.parse(query, new byte[0]), name -> null, "127.0.0.1"), dialect);
    }

    private static void refused(String query, String text) {
        assertThatThrownBy(() -> check("/v1/ns/instance", query, NacosDialect.NAMING_V1))
                .as(query)
                .isInstanceOfSatisfying(RejectedRequest.class, e -> {
                    assertThat(e.response(NacosDialect.V1))
                            .extracting(Response::status, Response::contentType)
                            .containsExactly(400, null);
                    assertThat(e.response(NacosDialect.V1).body())
                            .startsWith(text)
                            .endsWith("\r\n");
                });
    }

    @Test
    void eachInvalidParameterHasItsOwnMessage() {
        String illegal = "illegal characters should not appear in the param.";
        refused("namespaceId=bad%21ns", "Param 'namespaceId/tenant' is illegal, " + illegal);
        refused("serviceName=a%20b", "Param 'serviceName' is illegal, " + illegal);
        refused("serviceName=a@@b@@c", "Param 'serviceName' is illegal, " + illegal);
        refused(
                "serviceName=" + "x".repeat(513),
                "Param 'serviceName' is illegal, the param length should not exceed 512.");
        refused("serviceName=a%00b", "Param 'serviceName' is illegal, " + illegal);
        refused("groupName=*", "Param 'group' is illegal, " + illegal);
        refused("serviceName=bad%20group@@s", "Param 'group' is illegal, " + illegal);
        refused("clusterName=bad.cluster", "Param 'cluster' is illegal, " + illegal);
        refused("clusters=a,b.c", "Param 'cluster' is illegal, " + illegal);
        refused("ip=%2010.0.0.1", "Param 'ip' is illegal, " + illegal);
        refused("port=%2080%20", "Param 'port' is illegal, the value should be between 0 and 65535.");
        refused("port=65536", "Param 'port' is illegal, the value should be between 0 and 65535.");
    }

    @Test
    void aFilterAndAnApplicationAreBoundedOnEveryList() {
        for (String path : List.of("/v1/ns/instance/list", "/v2/ns/instance/list", "/v3/client/ns/instance/list")) {
            tooLong(path, "clusters", 4_096);
            tooLong(path, "clusterName", 4_096);
            tooLong(path, "app", 256);
        }
        tooLong("/v1/ns/instance", "clusters", 4_096);
    }

    private static void tooLong(String path, String name, int max) {
        String longest = "a,".repeat(max / 2);
        assertThatCode(() -> check(path, name + "=" + longest, NacosDialect.NAMING_V1))
                .as(path + " " + name)
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> check(path, name + "=" + longest + "a", NacosDialect.NAMING_V1))
                .as(path + " " + name)
                .isInstanceOf(RegistryException.class)
                .hasMessage(name + ": " + (max + 1) + " characters (expected: at most " + max + ")");
    }

    @Test
    void theGroupBeforeTheNameWinsOverTheParameter() {
        assertThatCode(() -> check("/v1/ns/instance", "serviceName=g@@s&groupName=*", NacosDialect.NAMING_V1))
                .doesNotThrowAnyException();
    }

    @Test
    void blankValuesPass() {
        assertThatCode(() -> check(
                        "/v1/ns/instance",
                        "namespaceId=&serviceName=%20&groupName=&clusterName=&clusters=%20&ip=&port=",
                        NacosDialect.NAMING_V1))
                .doesNotThrowAnyException();
    }

    @Test
    void namespaceNamesAreValidatedOnlyOnRoutesThatUseThem() {
        assertThatCode(() -> check("/v1/ns/instance", "namespaceName=a@b", NacosDialect.NAMING_V1))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> check("/v1/console/namespaces", "namespaceName=a@b", NacosDialect.V1))
                .isInstanceOf(RejectedRequest.class);
        assertThatThrownBy(() -> check("/v1/console/namespaces", "customNamespaceId=a%20b", NacosDialect.V1))
                .isInstanceOf(RejectedRequest.class);
    }
}
