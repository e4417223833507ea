package io.registry.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.image.Image;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Turns the only container of a pod into a command line. It fails at a kind of volume or variable that it does not know. */
record Container(ControlPlane plane, JsonNode pod) {

    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    /** Also prepares the volumes. */
    List<String> command(Image image, Path resolvConf) {
        JsonNode container = pod.requiredAt("/spec/containers/0");
        JsonNode security = pod.requiredAt("/spec/securityContext");
        assertThat(security.path("runAsUser") + ":" + security.path("runAsGroup"))
                .isEqualTo(image.user());
        Map<String, Path> volumes = new HashMap<>();
        pod.at("/spec/volumes").forEach(each -> volumes.put(text(each, "/name"), prepare(each)));
        Map<String, Path> mounts = new HashMap<>(Map.of("/etc/resolv.conf", resolvConf));
        container
                .path("volumeMounts")
                .forEach(each -> mounts.put(text(each, "/mountPath"), volumes.get(text(each, "/name"))));
        Map<String, String> variables = new HashMap<>();
        for (JsonNode each : container.path("env")) {
            if (!isOmitted(each.at("/valueFrom/secretKeyRef"))) {
                variables.put(text(each, "/name"), value(each, variables));
            }
        }
        List<String> command = new ArrayList<>(image.entryPoint());
        container.path("args").forEach(each -> command.add(each.asString()));
        return image.command(mounts, variables, command);
    }

    private Path prepare(JsonNode volume) {
        String directory = "pods/" + text(pod, "/metadata/uid") + "/" + text(volume, "/name");
        if (volume.has("secret")) {
            String secret = text(volume, "/secret/secretName");
            for (String key : plane.get("secrets/" + secret).path("data").propertyNames()) {
                plane.host.write(directory + "/" + key, plane.secret(secret, key));
            }
        } else if (!volume.has("emptyDir")) {
            directory = "claims/" + text(volume, "/persistentVolumeClaim/claimName");
        }
        plane.host.run("mkdir -p %1$s; chgrp -R %2$s %1$s; chmod -R g+rwX %1$s; chmod g+s %1$s"
                .formatted(directory, text(pod, "/spec/securityContext/fsGroup")));
        return plane.host.directory().resolve(directory);
    }

    /** A kubelet sets no variable for an optional key that its secret lacks. */
    private boolean isOmitted(JsonNode reference) {
        return reference.path("optional").asBoolean(false)
                && !plane.get("secrets/" + text(reference, "/name"))
                        .path("data")
                        .has(text(reference, "/key"));
    }

    private String value(JsonNode variable, Map<String, String> earlier) {
        JsonNode from = variable.path("valueFrom");
        if (from.has("fieldRef")) {
            return text(pod, "/" + text(from, "/fieldRef/fieldPath").replace('.', '/'));
        }
        if (from.has("secretKeyRef")) {
            return plane.secret(text(from, "/secretKeyRef/name"), text(from, "/secretKeyRef/key"));
        }
        if (from.has("configMapKeyRef")) {
            return text(
                    plane.get("configmaps/" + text(from, "/configMapKeyRef/name")),
                    "/data/" + text(from, "/configMapKeyRef/key"));
        }
        return REFERENCE
                .matcher(text(variable, "/value"))
                .replaceAll(match -> Matcher.quoteReplacement(earlier.getOrDefault(match.group(1), match.group())));
    }

    private static String text(JsonNode object, String pointer) {
        return object.requiredAt(pointer).asString();
    }
}
