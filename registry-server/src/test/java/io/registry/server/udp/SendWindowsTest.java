package io.registry.server.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.core.ManualTime;
import io.registry.server.core.event.RegistryLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SendWindowsTest {

    private static final InetSocketAddress SUBSCRIBER = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final ManualTime time = new ManualTime();
    private final RegistryLoop loop = new RegistryLoop(time, 10);
    private final SendWindows windows = new SendWindows(loop, loop::post);
    private int sent;

    @Test
    void aSlowSubscriberGetsOneDatagramPerAcknowledgement() {
        loop.post(this::send);

        for (int i = 0; i < 10; i++) {
            time.advance(SendWindows.PERIOD);
            loop.post(() -> windows.acknowledged(SUBSCRIBER));
        }

        assertThat(sent).isEqualTo(SendWindows.SIZE + 10);
        assertThat(windows.isReady(new InetSocketAddress(InetAddress.getLoopbackAddress(), 2), () -> {}))
                .isTrue();
    }

    @Test
    void aSubscriberThatNeverAcknowledgesStillGetsEverything() {
        loop.post(this::send);
        assertThat(sent).isEqualTo(SendWindows.SIZE);

        time.advance(Duration.ofSeconds(2));

        assertThat(sent).isEqualTo(300);
    }

    private void send() {
        while (sent < 300 && windows.isReady(SUBSCRIBER, this::send)) {
            windows.sent(SUBSCRIBER);
            sent++;
        }
    }
}
