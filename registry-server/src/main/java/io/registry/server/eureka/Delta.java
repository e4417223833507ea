package io.registry.server.eureka;

import io.registry.api.model.ServiceKey;
import io.registry.server.eureka.ListedInstance.Action;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The recent changes, arranged so that every kind of client arrives at the current list.
 *
 * <ul>
 *   <li>Java's and Python's clients keep instances by id. Java's drops an application that a removal empties, and at the
 *       next addition adopts the whole element with the removed instances in it, which costs a full fetch. So removals
 *       come as late as possible.
 *   <li>Node's client keeps one instance for each address and vip, replaces it only for {@code MODIFIED}, and never
 *       compares the hash. So the last entry for an address is an instance that is {@code UP}, if there is one.
 * </ul>
 *
 * @param version differs whenever the entries do, on any member: Python's client skips a delta with a known version
 */
record Delta(ApplicationList entries, String version) {

    static final Delta EMPTY = new Delta(ApplicationList.EMPTY, "1");

    private record Address(String host, int port) {

        static Address of(ListedInstance instance) {
            return new Address(instance.instance().ip(), instance.plainPortNumber());
        }
    }

    /** Where Node's client keeps an instance. The service decides who may see it. */
    record Place(ServiceKey service, Address address, String vips) {

        static Place of(ListedInstance instance) {
            return new Place(instance.service(), Address.of(instance), instance.vips(false));
        }
    }

    /** Replaces the entries of some applications by their {@code changes}, which lead to the list {@code all}. */
    Delta renew(Set<String> applications, ApplicationList changes, ApplicationList all, String nextVersion) {
        SortedMap<String, List<ListedInstance>> next = new TreeMap<>(entries.applications());
        next.keySet().removeAll(applications);
        changes.applications().forEach((name, changed) -> next.put(name, arrange(changed, all.application(name))));
        return new Delta(new ApplicationList(next), nextVersion);
    }

    private static List<ListedInstance> arrange(List<ListedInstance> changed, List<ListedInstance> current) {
        List<ListedInstance> removals = select(changed, each -> each.action() == Action.DELETED);
        List<ListedInstance> updates = select(changed, each -> each.action() != Action.DELETED);
        Set<Address> vacated = collect(removals, Address::of);
        Set<String> removedIds = collect(removals, ListedInstance::id);
        Set<Address> notUp = collect(select(updates, each -> each.status() != Status.UP), Address::of);

        // An unchanged replica takes the place of one that has left, or is no longer up.
        Set<Place> served = collect(select(updates, each -> each.status() == Status.UP), Place::of);
        for (ListedInstance each : current) {
            Address address = Address.of(each);
            boolean disturbed = vacated.contains(address) || notUp.contains(address);
            if (disturbed && each.status() == Status.UP && served.add(Place.of(each))) {
                updates.add(each.as(Action.MODIFIED));
            }
        }

        Predicate<ListedInstance> overwrites = each -> each.status() == Status.UP && notUp.contains(Address.of(each));
        Predicate<ListedInstance> succeeds = each ->
                (each.status() == Status.UP && vacated.contains(Address.of(each))) || removedIds.contains(each.id());
        Set<Address> taken = collect(select(updates, each -> each.status() == Status.UP), Address::of);
        Set<String> updatedIds = collect(updates, ListedInstance::id);
        Predicate<ListedInstance> precedes = each -> taken.contains(Address.of(each)) || updatedIds.contains(each.id());

        List<ListedInstance> entries = select(updates, succeeds.or(overwrites).negate());
        entries.addAll(select(removals, precedes));
        entries.addAll(select(updates, succeeds.and(overwrites.negate())));
        select(updates, overwrites).forEach(each -> entries.add(each.as(Action.MODIFIED)));
        entries.addAll(select(removals, precedes.negate()));
        return entries;
    }

    private static List<ListedInstance> select(List<ListedInstance> instances, Predicate<ListedInstance> wanted) {
        return instances.stream().filter(wanted).collect(Collectors.toCollection(ArrayList::new));
    }

    private static <T> Set<T> collect(List<ListedInstance> instances, Function<ListedInstance, T> part) {
        return instances.stream().map(part).collect(Collectors.toCollection(HashSet::new));
    }
}
