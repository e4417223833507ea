package io.registry.server.eureka;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** The JSON bodies around {@link InstanceInfo}. Those of lists only describe what {@link JsonWriter} streams. */
final class EurekaBodies {

    record InstanceBody(InstanceInfo instance) {}

    record ApplicationBody(Application application) {}

    record ApplicationsBody(Applications applications) {}

    record Application(String name, List<InstanceInfo> instance) {}

    record Applications(
            @JsonProperty("versions__delta") String version,
            @JsonProperty("apps__hashcode") String hash,
            List<Application> application) {}

    record Refusal(String error) {}

    private EurekaBodies() {}
}
