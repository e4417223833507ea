package io.registry.server.notify;

import io.registry.server.core.model.config.ConfigHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Works out what one target should be sent next, and records what it has accepted. */
final class Outbox {

    /** A member has at most one problem of its own. */
    private static final int OWN_BYTES = 4 << 10;

    /** A message, and what to do once the target has accepted it. */
    record Draft(Message message, Runnable accepted) {}

    /**
     * Says that this member has just been confirmed as the leader.
     *
     * @param history holds every version that was committed before {@code confirmedMillis}
     */
    record Lead(ConfigHistory history, long confirmedMillis) {}

    private final Target target;
    private final Progress progress;
    private final Sightings ofLeader;
    private final Sightings ofMember;
    private final LongAdder restored = new LongAdder();
    private Announced own;

    /** When the cursor was last seen at the end of the history. It is stored only when the cursor moves anyway. */
    private long atEndMillis;

    private volatile long oldestMillis;

    Outbox(Target target, Progress progress, Sightings ofLeader, Sightings ofMember) {
        this.target = target;
        this.progress = progress;
        this.ofLeader = ofLeader;
        this.ofMember = ofMember;
        this.own = new Announced(target, List.of(), OWN_BYTES);
    }

    /** Moves the cursor past the versions that need no message. */
    void refresh(@Nullable Lead lead) {
        long oldest = 0;
        if (lead != null) {
            ConfigHistory history = lead.history();
            Backlog unwanted = Backlog.read(history, cursor(), target, 0);
            pass(unwanted, unwanted.afterGap());
            if (unwanted.lastId() == history.lastId()) {
                atEndMillis = lead.confirmedMillis();
            } else {
                oldest = history.after(unwanted.lastId()).iterator().next().atMillis();
            }
        }
        oldestMillis = oldest;
    }

    /** Returns the first notice that is waiting, or all of them. Problems come before changes. */
    Draft draft(@Nullable Lead lead, boolean all) {
        List<Notice> notices = new ArrayList<>();
        List<Runnable> records = new ArrayList<>();
        Runnable accepted = () -> records.forEach(Runnable::run);
        boolean leads = lead != null && progress.isStored(target.name());
        if (leads && !cursor().greeted()) {
            notices.add(new Notice.Greeting(target.name(), cursor().createdMillis()));
            records.add(() -> progress.setCursor(target.name(), cursor().afterGreeting()));
        }
        List<Notice> ownProblems = take(own.differences(ofMember), notices, all);
        records.add(() -> own = own.after(ownProblems));
        if (lead == null || !leads) {
            return new Draft(new Message(notices, 0, false), accepted);
        }
        List<Notice> problems = take(progress.announced(target).differences(ofLeader), notices, all);
        records.add(() -> progress.setAnnounced(progress.announced(target).after(problems)));
        if (all || notices.isEmpty()) {
            Backlog backlog = Backlog.read(lead.history(), cursor(), target, all ? Integer.MAX_VALUE : 1);
            if (backlog.count() > 0) {
                backlog.first().forEach(version -> notices.add(new Notice.Change(version)));
                records.add(() -> pass(backlog, false));
                int further = backlog.count() - backlog.first().size();
                return new Draft(new Message(notices, further, backlog.afterGap()), accepted);
            }
        }
        return new Draft(new Message(notices, 0, false), accepted);
    }

    /** Adds as many of the waiting notices as the message may hold, and returns those. */
    private static List<Notice> take(List<Notice> waiting, List<Notice> notices, boolean all) {
        List<Notice> taken =
                all ? waiting : waiting.stream().limit(1L - notices.size()).toList();
        notices.addAll(taken);
        return taken;
    }

    private Cursor cursor() {
        Cursor stored = progress.cursor(target.name());
        return atEndMillis == 0 ? stored : stored.at(stored.lastId(), atEndMillis, stored.afterGap());
    }

    private void pass(Backlog backlog, boolean afterGap) {
        Cursor cursor = cursor();
        if (backlog.lastId() != cursor.lastId()) {
            restored.add(backlog.restored());
            progress.setCursor(target.name(), cursor.at(backlog.lastId(), cursor.sinceMillis(), afterGap));
        }
    }

    /** Counts the versions that were left out because a restore or an import added them. Any thread. */
    long restored() {
        return restored.sum();
    }

    /** Returns the time of the oldest change that is waiting; 0 if there is none, or another member leads. Any thread. */
    long oldestMillis() {
        return oldestMillis;
    }
}
