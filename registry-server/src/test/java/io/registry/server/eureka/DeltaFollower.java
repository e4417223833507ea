package io.registry.server.eureka;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Applies deltas as Python's and Node's clients do. It never fetches a whole list, which would hide a wrong delta. */
public final class DeltaFollower {

    private final Map<String, JsonNode> byId = new TreeMap<>();
    private final Map<String, Boolean> upByPlace = new TreeMap<>();
    private String lastSeen = "";

    /** Applies a delta, or as the first a whole list. */
    public void apply(JsonNode list) {
        String seen = list.at("/applications/versions__delta").asString() + " "
                + list.at("/applications/apps__hashcode").asString();
        boolean skippedByPython = seen.equals(lastSeen);
        lastSeen = seen;
        for (JsonNode instance : instances(list)) {
            String action = instance.get("actionType").asString();
            if (!skippedByPython) {
                byId.compute(key(instance), (any, old) -> action.equals("DELETED") ? null : instance);
            }
            for (String place : places(instance)) {
                if (action.equals("DELETED")) {
                    upByPlace.remove(place);
                } else if (upByPlace.containsKey(place) ? action.equals("MODIFIED") : isUp(instance)) {
                    upByPlace.put(place, isUp(instance));
                }
            }
        }
    }

    /** Returns the instances that Python's client has. */
    public List<JsonNode> byId() {
        return List.copyOf(byId.values());
    }

    /** Returns each vip with the addresses that Node's client has as {@code UP}. */
    public Set<String> byAddress() {
        Set<String> up = new TreeSet<>(upByPlace.keySet());
        up.removeIf(place -> !upByPlace.getOrDefault(place, false));
        return up;
    }

    /** Returns what {@link #byAddress} should be for some instances. */
    public static Set<String> addressesOf(List<JsonNode> instances) {
        Set<String> up = new TreeSet<>();
        instances.stream().filter(DeltaFollower::isUp).forEach(each -> up.addAll(places(each)));
        return up;
    }

    public static List<JsonNode> instances(JsonNode list) {
        return list.findParents("hostName");
    }

    /** An instance is identified within its application. */
    private static String key(JsonNode instance) {
        return instance.get("app").asString() + "/"
                + instance.path("instanceId").asString(instance.get("hostName").asString());
    }

    private static List<String> places(JsonNode instance) {
        String address = " " + instance.get("hostName").asString() + ":" + instance.at("/port/$");
        return Stream.of(instance.get("vipAddress").asString().split(",", -1))
                .map(vip -> vip + address)
                .toList();
    }

    private static boolean isUp(JsonNode instance) {
        return instance.get("status").asString().equals("UP");
    }
}
