package io.registry.server.notify;

import java.time.Duration;
import java.util.List;

/**
 * The settings of notifications.
 *
 * @param targets empty if notifications are off
 * @param problemAfter how long a problem must last, or be absent, before a target is told
 */
public record NotifyConfig(List<Target> targets, Duration problemAfter) {

    boolean anyWants(Target.Events events) {
        return targets.stream().anyMatch(target -> target.events().contains(events));
    }
}
