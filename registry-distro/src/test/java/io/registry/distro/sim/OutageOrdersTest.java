package io.registry.distro.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.distro.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which saved lists count after an outage, by who failed when, who was cut off, and who starts first. Judge every change
 * of that rule by the whole table: a member cannot tell whether the others are down or out of its reach, so what helps
 * one row can harm another.
 *
 * <p>A provider moves from an old address to a new one, at the member that {@code move} names. A number lets so many
 * seconds pass, {@code kill} is a crash, {@code stop} is orderly, {@code freeze} lasts 30 s, and {@code cut} parts some
 * members from the rest. No client returns after the outage.
 *
 * <p>The last three columns say what the members list when c starts 8 s before the others, with them, and 8 s after them:
 * only the {@code new} address, which is right, only the {@code old} one, {@code both} or {@code none}. Several words mean
 * that it depends on the member, or on when the snapshots were taken.
 */
@Tag("simulation")
@Tag("slow")
class OutageOrdersTest {

    private static final int SECONDS_BETWEEN_STARTS = 8;

    /** Members save every 10 s, so each story begins at several points of that interval. */
    private static final List<Integer> LEAD_SECONDS = List.of(12, 15, 18);

    @ParameterizedTest(name = "{0} members: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # All fail together.
            3 | move a, 15, kill a b c                                | new      | new          | new
            3 | move a, 1, stop a, stop b, stop c                     | new      | new          | new
            # One fails early.
            3 | kill c, move a, 15, kill a b                          | both old | both new     | new
            3 | kill c, move a, 45, kill a b                          | new      | new          | new
            3 | kill c, move a, 600, kill a b                         | new      | new          | new
            # One survives the others.
            3 | kill a b, 10, move c, 12, kill c                      | both new | both old     | both old
            3 | kill a b, 10, move c, 35, kill c                      | new      | new          | new
            3 | kill a b, 10, move c, 50, stop c                      | new      | new          | new
            3 | kill a b, 600, move c, 15, kill c                     | new      | new          | new
            3 | stop a b, 10, move c, 50, stop c                      | new      | new          | new
            3 | kill a, 20, kill b, 10, move c, 50, kill c            | new      | new          | new
            3 | kill a, 120, kill b, 10, move c, 50, kill c           | new      | new          | new
            3 | move a, 15, kill a b, 600, kill c                     | new      | new          | new
            3 | kill a b, 10, move c, 50, stop c, start c, 20, kill c | new      | new          | new
            5 | kill a b d e, 10, move c, 50, kill c                  | new      | new          | new
            5 | kill a b d, 10, move c, 50, kill c e                  | new      | new          | new
            # One is cut off or frozen, and the provider moves at the others. To c, this looks like the rows above.
            # So it wins if the others saved nothing after it lost them, and its lists count beside theirs for a lease.
            3 | cut c, move a, 3, kill a b, 600, kill c               | old      | old          | old
            3 | cut c, move a, 2, stop a b, 600, kill c               | both old | both new     | new
            3 | cut c, move a, 15, kill a b c                         | both old | both         | new
            3 | cut c, move a, 15, kill a b, 600, kill c              | both old | both         | new
            3 | cut c, move a, 50, kill a b c                         | both old | both new     | new
            3 | cut c, move a, 50, kill a b, 600, kill c              | both old | both new     | new
            3 | cut c, move a, 80, kill a b c                         | new      | new          | new
            3 | cut c, move a, 80, kill a b, 600, kill c              | new      | new          | new
            3 | cut c, move a, 15, kill c, 60, kill a b               | new      | new          | new
            3 | cut c, move a, 15, heal, 15, kill a b, 600, kill c    | new      | new          | new
            3 | freeze c, 8, move a, 15, kill a b, 90, kill c         | both old | both new     | new
            3 | cut c, move a, 20, kill b, 120, kill a c              | both old | both new old | new
            5 | cut c e, move a, 80, kill a b d, 600, kill c e        | new      | new          | new
            # One is cut off, and the provider moves there. To the others, this looks like the failure of c.
            3 | cut c, move c, 15, kill a b, 600, kill c              | both new | both old     | old
            3 | cut c, move c, 50, kill a b c                         | both new | both         | old
            3 | cut c, move c, 80, kill a b c                         | none     | none         | none
            3 | cut c, 80, kill a b, move c, 600, kill c              | none     | none         | none
            """)
    void membersListWhatTheTableSays(int size, String events, String cFirst, String together, String cLast) {
        String others = size == 3 ? "a b" : "a b d e";

        List<String> listed = List.of(
                listed(size, events, "start c, " + SECONDS_BETWEEN_STARTS + ", start " + others),
                listed(size, events, "start c " + others),
                listed(size, events, "start " + others + ", " + SECONDS_BETWEEN_STARTS + ", start c"));

        assertThat(listed).containsExactly(cFirst, together, cLast);
    }

    private static String listed(int size, String events, String starts) {
        Set<String> words = new TreeSet<>();
        String home = events.replaceFirst(".*move (.).*", "$1");
        for (int leadSeconds : LEAD_SECONDS) {
            Scenario story = Scenario.of(size).connect("old", home, "orders").after(leadSeconds);
            play(story, events);
            play(story.dies("new").heal().after(10), starts);

            List<String> members =
                    story.world().members().stream().map(NodeId::value).toList();
            members.forEach(story::untilReady);
            story.after(3);
            members.forEach(member -> words.add(word(story.shown(member))));
        }
        return String.join(" ", words);
    }

    private static String word(Set<String> shown) {
        return shown.size() == 2 ? "both" : shown.stream().findFirst().orElse("none");
    }

    private static void play(Scenario story, String events) {
        for (String event : events.split(", ", -1)) {
            List<String> words = List.of(event.split(" ", -1));
            List<String> members = words.subList(1, words.size());
            switch (words.get(0)) {
                case "move" -> story.connect("new", members.get(0), "orders").closes("old");
                case "kill" -> members.forEach(story::crash);
                case "stop" -> stop(story, members);
                case "start" -> members.forEach(story::restartWarm);
                case "freeze" -> story.freezes(members.get(0), 30);
                case "cut" -> story.partition(String.join(" ", members) + " | " + rest(story, members));
                case "heal" -> story.heal();
                default -> story.after(Integer.parseInt(event));
            }
        }
    }

    private static void stop(Scenario story, List<String> members) {
        members.forEach(story::leave);
        while (story.world().memberNodes().stream()
                .anyMatch(node -> node.isUp() && members.contains(node.id().value()))) {
            story.afterMillis(100);
        }
    }

    private static String rest(Scenario story, List<String> members) {
        return story.world().members().stream()
                .map(NodeId::value)
                .filter(member -> !members.contains(member))
                .collect(Collectors.joining(" "));
    }
}
