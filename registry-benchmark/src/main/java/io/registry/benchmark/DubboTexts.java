package io.registry.benchmark;

import static java.util.stream.Collectors.joining;

import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * What one process of Dubbo 3.3 says about itself and its interfaces, each of which has twelve methods.
 *
 * @param instance the number of its address
 * @param startMillis makes its texts differ from those of every other process
 */
record DubboTexts(String application, int instance, long startMillis) {

    private static final int METHODS = 12;
    private static final int FIELDS = 5;
    private static final String SERIALIZATION = "'prefer.serialization':'hessian2,fastjson2'";
    private static final String METHOD_NAMES = list(METHODS, method -> "findOrder" + method);

    /** Has an asterisk in place of the package. */
    private static final String METHODS_AND_TYPES = escaped("'methods':["
            + list(
                    METHODS,
                    method -> "{'annotations':[],'name':'findOrder" + method
                            + "','parameterTypes':['java.lang.String','long'],'parameters':[],'returnType':'*.Result"
                            + method + "'}")
            + "],'types':["
            + list(
                    METHODS,
                    method -> "{'enums':[],'items':[],'properties':{"
                            + list(FIELDS, field -> "'field" + method + "x" + field + "':'java.lang.String'")
                            + "},'type':'*.Result" + method + "'}")
            + "]");

    /** Returns the metadata of its instance in the service of an interface, as JSON. */
    String interfaceMetadata(String name) {
        return json("{" + parameters(name) + ",'path':'" + name + "','protocol':'dubbo','category':'providers'}");
    }

    /** Returns the metadata of its instance in the service of its application, as JSON. */
    String applicationMetadata() {
        String endpoints = escaped("[{'port':" + Requests.PORT + ",'protocol':'dubbo'}]");
        String metadataService = escaped("{" + SERIALIZATION + ",'version':'1.0.0','dubbo':'2.0.2','release':'3.3.5',"
                + "'side':'provider','port':'" + Requests.PORT + "','protocol':'dubbo'}");
        return json("{'dubbo.endpoints':'" + endpoints + "','dubbo.metadata-service.url-params':'" + metadataService
                + "','dubbo.metadata.revision':'"
                + "%08x".formatted(application.hashCode()).repeat(4)
                + "','dubbo.metadata.storage-type':'local','meta-v':'1.0.0','timestamp':'" + startMillis + "'}");
    }

    /** Returns the definition of an interface, about 5 KB of JSON, escaped for a JSON string. */
    String definition(String name) {
        return escaped("{'annotations':[],'canonicalName':'" + name + "','codeSource':'file:api.jar','parameters':{"
                        + parameters(name) + ",'pid':'" + instance + "','bind.ip':'" + InstanceList.address(instance)
                        + "','bind.port':'" + Requests.PORT + "','anyhost':'false','background':'false',"
                        + "'executor-management-mode':'isolation','file-cache':'true','qos.enable':'false'},")
                + METHODS_AND_TYPES.replace("*", name.substring(0, name.lastIndexOf('.')))
                + escaped(",'uniqueId':'" + name + "@file:api.jar'}");
    }

    private String parameters(String name) {
        return "'side':'provider','release':'3.3.5','dubbo':'2.0.2','application':'" + application + "','interface':'"
                + name + "','methods':'" + METHOD_NAMES + "','deprecated':'false','generic':'false','dynamic':'true',"
                + "'service-name-mapping':'true'," + SERIALIZATION + ",'timestamp':'" + startMillis + "'";
    }

    private static String list(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(joining(","));
    }

    private static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }

    private static String escaped(String singleQuoted) {
        return singleQuoted.replace("'", "\\\"");
    }
}
