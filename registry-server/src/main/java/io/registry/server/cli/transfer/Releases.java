package io.registry.server.cli.transfer;

import io.registry.server.cli.transfer.ReleaseApi.Release;
import io.registry.server.core.config.ConfigOperator;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.core.persistent.ImportMark;
import io.registry.server.remote.ConfigClient.Listed;
import io.registry.server.remote.RemoteException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies the gray releases of one namespace, each after its entry. It also stops the copy of one that the
 * source has stopped, since that would hide every later change of the entry from its clients.
 *
 * <p><b>Threading</b>: thread-safe, if one thread at a time works on an entry.
 */
final class Releases {

    static final String BETAS_UNKNOWN = "Nacos fails to say which entries have a beta release; make sure that none has";

    /** A release on both sides; null where a side lacks it. */
    private record Sides(
            Item item, @Nullable Release wanted, @Nullable Release present) {}

    private final Entries entries;
    private final ReleaseApi source;
    private final ReleaseApi target;
    private final Options options;
    private final Marks marks;
    private final Map<ConfigKey, Map<String, Release>> theirs;
    private final Map<ConfigKey, Map<String, Release>> ours;

    /** The names that a list or a mark shows. */
    private final Map<ConfigKey, Set<String>> known = new HashMap<>();

    Releases(Entries entries, String namespace) throws RemoteException, InterruptedException {
        this.entries = entries;
        this.source = new ReleaseApi(entries.source());
        this.target = new ReleaseApi(entries.target());
        this.options = entries.options();
        this.marks = entries.marks();
        this.theirs = source.list(namespace);
        this.ours = target.list(namespace);
        theirs.forEach((key, releases) -> namesOf(key).addAll(releases.keySet()));
        ours.forEach((key, releases) -> namesOf(key).addAll(releases.keySet()));
        for (Item item : marks.items(Item.Kind.RELEASE, namespace + "/")) {
            String[] parts = item.name().split("[/ ]", -1);
            if (parts.length == 4) {
                namesOf(new ConfigKey(namespace, parts[1], parts[2])).add(parts[3]);
            }
        }
    }

    private Set<String> namesOf(ConfigKey key) {
        return known.computeIfAbsent(key, any -> new TreeSet<>());
    }

    /** Returns the entries that are known to have releases. Nacos may have some for any other. */
    Set<ConfigKey> keys() {
        return known.keySet();
    }

    void settle(Pass pass, Listed from, Listed to) throws IOException, InterruptedException {
        String entry = ImportMark.name(from.key());
        Set<String> names = new TreeSet<>(known.getOrDefault(from.key(), Set.of()));
        boolean searched = false;
        // Nacos lists no releases. The search takes two calls for each entry, so a run makes it once.
        if (source.isNacos() && !pass.hadNoReleases(EntryCopy.item(from.key()))) {
            names.add(GrayRule.BETA);
            searched = pass.attempt(
                    new Item(Item.Kind.LIST, "gray releases of " + entry),
                    () -> names.addAll(source.namesInHistory(from)));
        }
        List<Sides> all = new ArrayList<>();
        for (String name : names) {
            Item item = new Item(Item.Kind.RELEASE, entry + " " + name);
            pass.attempt(item, () -> read(pass, item, name, from, to).ifPresent(all::add));
        }
        if (searched && all.size() == names.size() && all.stream().allMatch(each -> each.wanted() == null)) {
            pass.foundNoReleases(EntryCopy.item(from.key()));
        }
        for (Sides each : all) {
            Optional<String> hidden = wouldHide(each, all);
            if (hidden.isPresent()) {
                pass.leave(
                        each.item(),
                        "a client that also matches " + hidden.get()
                                + " gets that release at the source, but would get this one at the target; Nacos orders them by priority, and this server by kind and name"
                                + (each.present() == null ? "" : "; its earlier copy is still in force there"));
            } else {
                pass.attempt(each.item(), () -> settle(pass, each, from, to));
            }
        }
    }

    /** Returns nothing if the release cannot be copied, and then tells the pass why. */
    private Optional<Sides> read(Pass pass, Item item, String name, Listed from, Listed to)
            throws IOException, InterruptedException {
        Release wanted;
        try {
            wanted = find(source, theirs, from, name);
        } catch (RemoteException e) {
            // A cluster of Nacos 2.5.1 with embedded storage answers every query for a beta with an error in a 200.
            if (e.status() != 200 || !name.equals(GrayRule.BETA)) {
                throw e;
            }
            pass.note(BETAS_UNKNOWN);
            return Optional.empty();
        }
        String obstacle =
                wanted == null ? "" : (source.isNacos() ? source : target).obstacle(from.key(), wanted.rule());
        if (!obstacle.isEmpty()) {
            pass.leave(item, obstacle);
            return Optional.empty();
        }
        return Optional.of(new Sides(item, wanted, find(target, ours, to, name)));
    }

    /** Returns the name of a release whose text some clients would lose to this one, since the two sides order them differently. */
    private Optional<String> wouldHide(Sides one, List<Sides> all) {
        Release own = one.wanted();
        for (Sides each : all) {
            Release other = each.wanted();
            if (own != null
                    && other != null
                    && !own.md5().equals(other.md5())
                    && source.prefers(other, own)
                    && target.prefers(own.replacing(one.present()), other.replacing(each.present()))
                    && NacosRules.overlap(own.rule(), other.rule())) {
                return Optional.of(other.rule().name());
            }
        }
        return Optional.empty();
    }

    private void settle(Pass pass, Sides sides, Listed from, Listed to) throws IOException, InterruptedException {
        Item item = sides.item();
        Release wanted = sides.wanted();
        Release present = sides.present();
        if (wanted != null) {
            pass.settle(
                    item,
                    wanted.values(),
                    present == null ? Values.ABSENT : present.values(),
                    () -> {
                        Release whole = withText(from, wanted);
                        pass.askTarget(() -> target.check(to, whole));
                    },
                    () -> target.write(to, withText(from, wanted), present));
        } else if (present != null) {
            stopOrName(pass, item, present, from, to);
        } else if (pass.writes()) {
            marks.set(item, Values.ABSENT);
        }
    }

    private static @Nullable Release find(
            ReleaseApi side, Map<ConfigKey, Map<String, Release>> listed, Listed entry, String name)
            throws RemoteException, InterruptedException {
        return side.isNacos()
                ? side.read(entry, name)
                : listed.getOrDefault(entry.key(), Map.of()).get(name);
    }

    private Release withText(Listed from, Release listed) throws RemoteException, InterruptedException {
        Release read =
                listed.text() != null ? listed : source.read(from, listed.rule().name());
        if (read == null || !read.values().fingerprint().equals(listed.values().fingerprint())) {
            throw RemoteException.unusable("the source has changed it meanwhile");
        }
        return read;
    }

    private void stopOrName(Pass pass, Item item, Release present, Listed from, Listed to)
            throws IOException, InterruptedException {
        Change change = marks.change(item, Values.ABSENT, present.values());
        if (change != Change.DELETED_AT_SOURCE) {
            pass.onlyAtTarget(item, change.text);
            return;
        }
        if (!Change.AT_SOURCE.isCopied(item, options, false)) {
            pass.onlyAtTarget(item, "stopped at the source; --overwrite stops it");
            return;
        }
        EntryCopy wanted = EntryCopy.read(source.entries(), from);
        EntryCopy plain = EntryCopy.read(target.entries(), to);
        if (wanted == null && plain != null) {
            pass.onlyAtTarget(item, "gone at the source, with its entry");
        } else if (wanted == null && sourceIsEmpty(from.key().namespace())) {
            // Without a plain text, it is all that its clients have.
            pass.onlyAtTarget(item, "gone at the source, which has nothing left there and may have lost its data");
        } else if (wanted != null && awaitsText(pass, from.key(), present, wanted, plain)) {
            // After a promotion, its clients would see the old text again.
            pass.leave(item, "stopped at the source; it stays until the new text of its entry is copied");
        } else {
            pass.withdraw(item, "stopped at the source", () -> target.stop(to, present));
        }
    }

    private boolean sourceIsEmpty(String namespace) throws RemoteException, InterruptedException {
        return theirs.isEmpty() && entries.isEmpty(source.entries(), namespace);
    }

    /** Returns whether the source has a new plain text that the target will still lack after this pass. */
    private boolean awaitsText(Pass pass, ConfigKey key, Release release, EntryCopy wanted, @Nullable EntryCopy plain) {
        if (plain != null && wanted.md5().equals(plain.md5())) {
            return false;
        }
        Item entry = EntryCopy.item(key);
        Values from = EntryCopy.values(wanted);
        Values to = EntryCopy.values(plain);
        Change change = marks.change(entry, from, to);
        if (change.isCopied(entry, options, to.isNewerThan(from))) {
            return pass.writes();
        }
        return (change == Change.ON_BOTH_SIDES || change == Change.UNKNOWN)
                && ConfigOperator.md5(wanted.fields().getOrDefault("content", ""))
                        .equals(release.md5());
    }
}
