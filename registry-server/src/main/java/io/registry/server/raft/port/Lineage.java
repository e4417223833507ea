package io.registry.server.raft.port;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows of the latest terms of its committed log. If most members go back to older disks, they commit other
 * entries in the place of those that the rest still has, even under the same terms. Raft assumes that this never happens,
 * so members compare their lineages before they talk.
 *
 * <p>A revert is detected within the last 32 terms, unless the differing entries have been compacted. Otherwise the
 * later log wins.
 *
 * @param terms the oldest first
 */
public record Lineage(List<Term> terms) {

    public static final Lineage UNKNOWN = new Lineage(List.of());

    private static final int TERMS_MAX = 32;

    /**
     * Committed entries of one term, which may have more before and after them.
     *
     * @param proposer from the random id under which the term's leader has submitted all commands; 0 if none is known
     */
    record Term(long number, long first, long last, long proposer) {

        private boolean contradicts(Term other) {
            if (number == other.number) {
                return proposer != 0 && other.proposer != 0 && proposer != other.proposer;
            }
            return number < other.number ? last >= other.first : other.last >= first;
        }
    }

    /** Reads a log that has just been opened, which is much faster than its replay. */
    public static Lineage read(org.apache.ratis.server.raftlog.RaftLog log, @Nullable TermIndex snapshot)
            throws IOException {
        Lineage lineage = UNKNOWN;
        long index = Math.max(0, log.getStartIndex());
        if (snapshot != null) {
            // Below it only its own term is sure: what a leader's snapshot has left may never have been committed.
            long term = snapshot.getTerm();
            index = snapshot.getIndex() + 1;
            while (index > 0 && TermIndex.valueOf(term, index - 1).equals(log.getTermIndex(index - 1))) {
                index--;
            }
            lineage = lineage.plus(term, Math.min(index, snapshot.getIndex()), 0);
        }
        for (long committed = log.getLastCommittedIndex(); index <= committed; index++) {
            TermIndex at = log.getTermIndex(index);
            if (at != null) {
                lineage = lineage.plus(at);
                LogEntryProto entry = lineage.latest().proposer() == 0 ? log.get(index) : null;
                lineage = entry == null ? lineage : lineage.plus(entry);
            }
        }
        return lineage;
    }

    public Lineage plus(LogEntryProto committed) {
        var id = committed.getStateMachineLogEntry().getClientId().asReadOnlyByteBuffer();
        return plus(committed.getTerm(), committed.getIndex(), id.remaining() < Long.BYTES ? 0 : id.getLong());
    }

    public Lineage plus(TermIndex committed) {
        return plus(committed.getTerm(), committed.getIndex(), 0);
    }

    private Lineage plus(long term, long index, long proposer) {
        Term latest = latest();
        if (index < latest.last()) {
            return this;
        }
        List<Term> all = new ArrayList<>(terms);
        if (term == latest.number()) {
            long known = latest.proposer() == 0 ? proposer : latest.proposer();
            all.set(all.size() - 1, new Term(term, latest.first(), index, known));
        } else {
            all.add(new Term(term, index, index, proposer));
        }
        return new Lineage(all.subList(Math.max(0, all.size() - TERMS_MAX), all.size()));
    }

    /** Returns whether no one log can have both lineages. */
    boolean contradicts(Lineage other) {
        return terms.stream().anyMatch(own -> other.terms.stream().anyMatch(own::contradicts));
    }

    /** Returns whether an earlier lineage lacks only further entries of its latest term. */
    boolean onlyExtends(Lineage earlier) {
        Term now = latest();
        Term then = earlier.latest();
        return now.number() == then.number() && now.first() == then.first() && now.proposer() == then.proposer();
    }

    private Term latest() {
        return terms.isEmpty() ? new Term(-1, -1, -1, 0) : terms.get(terms.size() - 1);
    }
}
