package io.registry.server.api.config.listeners;

import io.registry.server.core.config.LostEntries;
import io.registry.server.core.member.Members;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.model.config.ConfigKey;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tells the other members which lost entries a poll has shown, in the way of 2.0.0, as long as the cluster cannot store
 * marks. A client's read may go to another member than its poll. This goes in 2.2.0.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class PolledCopies implements Consumer<List<PolledCopies.Copy>> {

    /** A member of 2.0.0 refuses only the reads from this address and application. */
    public record Copy(ConfigKey key, String address, String application) {}

    record Copies(List<Copy> copies) {}

    private static final PeerCall<Copies, Integer> NOTE = PeerCall.json("config.copies", Copies.class, Integer.class);

    private final LostEntries lost;
    private final Members members;

    public PolledCopies(LostEntries lost, Members members) {
        this.lost = lost;
        this.members = members;
        members.handle(NOTE, polled -> {
            polled.copies().forEach(copy -> lost.heardOf(copy.key()));
            return polled.copies().size();
        });
    }

    @Override
    public void accept(List<Copy> copies) {
        if (!copies.isEmpty() && !lost.canStore()) {
            var unused = members.askOthers(NOTE, new Copies(copies));
        }
    }
}
