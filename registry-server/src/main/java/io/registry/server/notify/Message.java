package io.registry.server.notify;

import java.util.List;

/**
 * The content of one call. A webhook gets exactly one notice, and a chat robot all that are waiting.
 *
 * @param furtherChanges the changes after those in {@code notices}, which are only counted
 * @param afterGap whether the history has lost versions that this target was not sent
 */
record Message(List<Notice> notices, int furtherChanges, boolean afterGap) {

    int size() {
        return notices.size() + furtherChanges;
    }
}
