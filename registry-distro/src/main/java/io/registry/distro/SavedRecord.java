package io.registry.distro;

import io.registry.distro.model.DistroRecord;
import java.time.Duration;

/**
 * A live record saved before a restart.
 *
 * @param lease how long the record may remain an orphan. A record restored earlier keeps the rest of its first lease,
 *     so a crash loop cannot retain dead clients forever
 * @param <D> the data that clients publish
 */
public record SavedRecord<D>(DistroRecord<D> record, Duration lease) {}
