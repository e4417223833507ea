package io.registry.server.peer.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.server.peer.PeerLink;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboundFramesTest {

    private final InboundFrames heard = new InboundFrames();
    private final List<byte[]> taken = new ArrayList<>();

    private final class Failing implements PeerLink.Listener {

        @Override
        public void frame(byte[] frame) {
            if (frame.length == 0) {
                throw new IllegalStateException("a frame that cannot be taken");
            }
            taken.add(frame);
        }

        @Override
        public void ready() {}

        @Override
        public void ended(String cause) {}
    }

    @Test
    void aFrameThatCannotBeTakenHoldsUpNoOther() {
        byte[] good = {1};
        heard.addAll(List.of(new byte[0], good));
        heard.request();

        assertThatThrownBy(() -> heard.deliver(new Failing())).isInstanceOf(IllegalStateException.class);

        assertThat(heard.deliver(new Failing())).isTrue();
        assertThat(taken).containsExactly(good);
    }
}
