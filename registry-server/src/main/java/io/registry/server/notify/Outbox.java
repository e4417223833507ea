package io.registry.server.notify;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.config.ConfigHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Works out what one target should be sent next, and records what it has accepted. */
final class Outbox {

    /**
     * A message, and what it takes from where.
     *
     * @param own its notices of this member's own problem
     * @param led whether it was drafted as the leader; only then has it other notices
     * @param changes the stretch of the history that it covers, if any
     */
    record Draft(
            Message message,
            List<Notice> own,
            boolean led,
            @Nullable Backlog changes) {}

    /**
     * Says that this member has just been confirmed as the leader.
     *
     * @param history holds every version that was committed before {@code confirmedMillis}
     */
    record Lead(ConfigHistory history, long confirmedMillis) {}

    private final Target target;
    private final Progress progress;
    private final OwnIncidents own;
    private final Sightings ofLeader;
    private final Sightings ofMember;
    private final Predicate<ServiceKey> serves;
    private final LongAdder restored = new LongAdder();

    /** When the cursor was last seen at the end of the history. It is stored only when the cursor moves anyway. */
    private long atEndMillis;

    private volatile long oldestMillis;

    Outbox(
            Target target,
            Progress progress,
            OwnIncidents own,
            Sightings ofLeader,
            Sightings ofMember,
            Predicate<ServiceKey> serves) {
        this.target = target;
        this.progress = progress;
        this.own = own;
        this.ofLeader = ofLeader;
        this.ofMember = ofMember;
        this.serves = serves;
    }

    /** Records what needs no message: versions that the target does not want, and full limits that have room again. */
    void refresh(@Nullable Lead lead) {
        long oldest = 0;
        if (lead != null) {
            Announced announced = progress.announced(target);
            Announced eased = announced.eased(ofLeader);
            if (!eased.equals(announced)) {
                progress.setAnnounced(eased);
            }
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

    /**
     * Returns the next message. Problems come first, and those that do not fit wait for a later one. Changes that do not
     * fit beside problems wait too; only in a message without problems are they counted.
     *
     * @param changesMax how many changes a message may list or count
     * @param fitting says how many of some notices a message can list
     */
    Draft draft(@Nullable Lead lead, int changesMax, ToIntFunction<List<Notice>> fitting) {
        List<Notice> waiting = new ArrayList<>();
        boolean leads = lead != null && progress.isStored(target.name());
        if (leads && !cursor().greeted()) {
            waiting.add(new Notice.Greeting(target.name(), cursor().createdMillis()));
        }
        List<Notice> ownProblems = own.announced(target).differences(ofMember, serves);
        waiting.addAll(ownProblems);
        if (leads) {
            waiting.addAll(progress.announced(target).differences(ofLeader, serves));
        }
        List<Notice> taken = waiting.subList(0, fitting.applyAsInt(waiting));
        List<Notice> ownTaken = ownProblems.stream().filter(taken::contains).toList();
        if (lead != null && leads && taken.size() == waiting.size()) {
            Backlog backlog = Backlog.read(lead.history(), cursor(), target, changesMax);
            List<Notice> all = new ArrayList<>(taken);
            all.addAll(backlog.first());
            boolean mayCount = target.format().isChat() && taken.stream().allMatch(Notice.Greeting.class::isInstance);
            if (backlog.count() > 0 && (mayCount || fitting.applyAsInt(all) == taken.size() + backlog.count())) {
                int further = backlog.count() - backlog.first().size();
                return new Draft(new Message(all, 0, further, backlog.afterGap()), ownTaken, true, backlog);
            }
        }
        return new Draft(new Message(taken, waiting.size() - taken.size(), 0, false), ownTaken, leads, null);
    }

    /** Records that the target has accepted a message. */
    void accepted(Draft draft, long nowMillis) {
        if (!draft.own().isEmpty()) {
            own.setAnnounced(own.announced(target).after(draft.own()));
        }
        if (draft.led()) {
            List<Notice> others = new ArrayList<>(draft.message().notices());
            others.removeAll(draft.own());
            progress.setAnnounced(progress.announced(target).after(others));
            // A greeting that was due has come first in this message.
            progress.setCursor(target.name(), cursor().afterMessage(nowMillis));
        }
        if (draft.changes() != null) {
            pass(draft.changes(), false);
        }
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
