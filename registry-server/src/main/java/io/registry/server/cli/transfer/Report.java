package io.registry.server.cli.transfer;

import io.registry.server.cli.transfer.Pass.Outcome;
import io.registry.server.cli.transfer.Pass.State;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a run prints at its end. The comparison decides; the pass that wrote only adds its counts and reasons.
 *
 * @param copying null in a dry run
 */
record Report(@Nullable Pass copying, Pass comparison, Options options, boolean withNacos) {

    private static final class Counts {
        int all;
        int copied;
        int equal;
        int left;
    }

    /** Prints the report, and returns whether the target has every item. */
    boolean print(Consumer<String> out) {
        Map<Item.Kind, Counts> counts = new EnumMap<>(Item.Kind.class);
        if (copying != null) {
            copying.outcomes().forEach((item, written) -> printWrite(item, written, out));
        }
        List<String> others = new ArrayList<>();
        comparison.outcomes().forEach((item, found) -> {
            if (found.state() == State.ONLY_AT_TARGET) {
                others.add("only at the target: " + item + ": " + found.reason());
                return;
            }
            Counts kind = counts.computeIfAbsent(item.kind(), any -> new Counts());
            Outcome written = copying == null ? null : copying.outcomes().get(item);
            kind.all++;
            if (found.state() == State.EQUAL) {
                kind.equal++;
                kind.copied += written != null && written.isCopied() ? 1 : 0;
            } else if (copying == null && found.state() != State.NOT_TAKEN) {
                kind.copied++;
                out.accept(
                        found.state() == State.TO_CREATE
                                ? "would create " + item
                                : (found.state() == State.TO_WITHDRAW ? "would withdraw " : "would replace ") + item
                                        + ": " + found.reason());
            } else {
                kind.left++;
                out.accept("not taken: " + item + ": " + reason(written, found));
            }
        });
        others.forEach(out);
        Set<String> notes = new TreeSet<>(comparison.notes());
        if (copying != null) {
            notes.addAll(copying.notes());
        }
        notes.forEach(note -> out.accept("note: " + note));
        out.accept(row("", "source", copying == null ? "to copy" : "copied", "equal", "not taken"));
        counts.forEach((kind, each) -> out.accept(row(kind.many, each.all, each.copied, each.equal, each.left)));
        int all = comparison.outcomes().size() - others.size();
        int equal = counts.values().stream().mapToInt(each -> each.equal).sum();
        out.accept("not compared: " + notCompared());
        out.accept("the target has " + equal + " of " + all + " items that were compared"
                + (others.isEmpty() ? "" : ", and keeps " + others.size() + " that the source lacks")
                + (copying == null ? "; nothing was written" : equal == all ? "" : "; the others are listed above"));
        return equal == all;
    }

    /** What an import finds missing is only counted: the first run creates everything. */
    private void printWrite(Item item, Outcome written, Consumer<String> out) {
        boolean routine =
                options.imports() && written.reason().equals(Change.NEW.text) && item.kind() != Item.Kind.DISABLED;
        if (written.state() == State.WITHDRAWN || written.isCopied() && !routine) {
            out.accept(written.state().name().toLowerCase(Locale.ROOT) + ": " + item + ": " + written.reason());
        }
    }

    private String notCompared() {
        List<String> left = new ArrayList<>();
        if (!options.namespaces().isEmpty()) {
            left.add("other namespaces");
        }
        if (comparison.notes().contains(Releases.BETAS_UNKNOWN)) {
            left.add("beta releases");
        }
        if (!options.parts().contains(Options.Part.ENTRIES)) {
            left.add("entries");
        } else if (withNacos) {
            left.add(
                    options.imports()
                            ? "gray releases without a base text, and any but betas that Nacos's history does not name"
                            : "gray releases that only Nacos has");
        }
        left.add(
                options.parts().contains(Options.Part.SERVICES) ? "ephemeral instances and their weights" : "services");
        left.add(options.parts().contains(Options.Part.USERS) ? "the administrator's password" : "users");
        return String.join(", ", left) + ", switches";
    }

    private static String reason(@Nullable Outcome written, Outcome found) {
        if (written != null && written.state() == State.NOT_TAKEN) {
            return written.reason();
        }
        return found.state() == State.NOT_TAKEN && (written == null || !written.isCopied())
                ? found.reason()
                : found.reason() + "; a side changed meanwhile, or the target stores it otherwise";
    }

    private static String row(String name, Object all, Object copied, Object equal, Object left) {
        return String.format(Locale.ROOT, "%-22s%10s%10s%10s%11s", name, all, copied, equal, left);
    }
}
