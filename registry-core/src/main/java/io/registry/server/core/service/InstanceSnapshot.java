package io.registry.server.core.service;

import io.registry.server.core.client.InstanceBytes;
import java.util.List;

/**
 * The ordered instances that pass a filter at one revision. Much smaller than the bytes of a {@link ServicePayload}, so
 * a subscription can keep it as the base for a delta.
 *
 * @param instances unmodifiable
 */
public record InstanceSnapshot(long revision, List<InstanceBytes> instances) {}
