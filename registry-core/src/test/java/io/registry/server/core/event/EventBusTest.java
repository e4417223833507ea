package io.registry.server.core.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.api.model.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventBusTest {

    private final EventBus events = new EventBus();
    private final List<RegistryEvent> told = new ArrayList<>();

    @Test
    void throwingSubscriberDoesNotAffectOthers() {
        events.subscribers(List.of(
                event -> {
                    throw new IllegalStateException("a subscriber that fails");
                },
                event -> {
                    throw new StackOverflowError("a subscriber that goes too deep");
                },
                told::add));
        RegistryEvent event = new RegistryEvent.OverridesChanged(new ServiceKey("public", "DEFAULT_GROUP", "orders"));
        events.publish(event);

        events.deliver();

        assertThat(told).containsExactly(event);
        assertThat(events.failures()).isEqualTo(2);
    }
}
