package io.registry.server.kubernetes;

import io.registry.server.testkit.Await;
import io.registry.server.testkit.image.Image;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Plays scheduler and kubelet of one node. Every pod gets a network namespace, and an address that none had before. */
final class Kubelet implements AutoCloseable {

    private final ControlPlane plane;
    private final Image image;
    private final ClusterDns dns;
    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<String, Pod> pods = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> loop;
    private int nextAddress = 100;

    Kubelet(ControlPlane plane, Image image) {
        this.plane = plane;
        this.image = image;
        this.dns = new ClusterDns(plane);
        plane.send("POST", "/api/v1/nodes", "{\"metadata\": {\"name\": \"node\"}}");
        this.loop = thread.scheduleWithFixedDelay(this::sync, 0, 1, TimeUnit.SECONDS);
    }

    Path resolvConf() {
        return dns.resolvConf;
    }

    /** Fails once a container has ended by itself, or a kubelet would have killed it. */
    void check() {
        if (loop.isDone()) {
            try {
                loop.get();
            } catch (ExecutionException | InterruptedException e) {
                throw new AssertionError(e.getMessage() + "; see " + plane.host.directory(), e);
            }
        }
    }

    Collection<Pod> pods() {
        check();
        return pods.values();
    }

    Pod pod(String name) {
        return Objects.requireNonNull(pods.get(name), name);
    }

    private void sync() {
        for (JsonNode object : plane.get("pods").path("items")) {
            String name = object.at("/metadata/name").asString();
            Pod pod = pods.computeIfAbsent(name, absent -> start(name, object));
            if (!object.path("metadata").has("deletionTimestamp")) {
                pod.probe();
            } else if (pod.terminate()) {
                pods.remove(name);
                plane.send("DELETE", "pods/" + name, "{\"gracePeriodSeconds\": 0}");
            }
        }
        dns.sync();
    }

    private Pod start(String name, JsonNode object) {
        Host host = hosts.computeIfAbsent(name, first -> plane.addHost());
        String ip = host.place().host().replaceFirst("\\d+$", String.valueOf(nextAddress++));
        host.run("ip address flush dev eth0; ip address add " + ip + "/24 dev eth0");
        plane.send("POST", "pods/" + name + "/binding", """
                {"metadata": {"name": "%s"}, "target": {"name": "node"}}""".formatted(name));
        plane.send("PATCH", "pods/" + name + "/status", "{\"status\": {\"podIP\": \"" + ip + "\"}}");
        return new Pod(
                plane, object, ip, host.start(name, new Container(plane, object).command(image, dns.resolvConf)));
    }

    @Override
    public void close() {
        thread.shutdown();
        Await.until("the kubelet has stopped", ControlPlane.SOON, thread::isTerminated);
    }
}
