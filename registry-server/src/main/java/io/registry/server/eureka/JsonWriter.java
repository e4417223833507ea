package io.registry.server.eureka;

import io.registry.server.http.RecordJson;
import java.util.List;
import java.util.Map;

/** Writes the documents of {@link EurekaBodies} instance by instance, so that a list never lies in memory twice. */
record JsonWriter(Body body) implements BodyWriter {

    @Override
    public void applications(String version, String hash, ApplicationList listing) {
        body.write("{\"applications\":{\"versions__delta\":\"" + version + "\",\"apps__hashcode\":\"" + hash
                + "\",\"application\":[");
        String separator = "";
        for (ApplicationList section : listing.sections()) {
            body.write(separator);
            body.section(section, () -> elements(section));
            separator = ",";
        }
        body.write("]}}");
    }

    @Override
    public void application(String name, List<ListedInstance> instances) {
        body.write("{\"application\":");
        element(name, instances);
        body.write("}");
    }

    @Override
    public void instance(ListedInstance instance) {
        body.write(RecordJson.bytes(new EurekaBodies.InstanceBody(instance.info())));
    }

    private void elements(ApplicationList listing) {
        String separator = "";
        for (Map.Entry<String, List<ListedInstance>> each :
                listing.applications().entrySet()) {
            body.write(separator);
            element(each.getKey(), each.getValue());
            separator = ",";
        }
    }

    private void element(String name, List<ListedInstance> instances) {
        body.write("{\"name\":");
        body.write(RecordJson.bytes(name));
        body.write(",\"instance\":[");
        for (int i = 0; i < instances.size() && !body.isTooLarge(); i++) {
            if (i > 0) {
                body.write(",");
            }
            body.write(RecordJson.bytes(instances.get(i).info()));
        }
        body.write("]}");
    }
}
