package io.registry.server.compat.driver;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractFuzzyWatchEventWatcher;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.config.listener.ConfigFuzzyWatchChangeEvent;
import com.alibaba.nacos.api.config.listener.Listener;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Runs the configuration client of any nacos-client in a {@link Conversation}. Commands take a data id and a group first. */
public final class ConfigDriver {
    private ConfigDriver() {}

    public static void main(String[] args) throws Exception {
        Conversation conversation = Conversation.begin();
        ConfigService service = NacosFactory.createConfigService(Conversation.properties(args));
        Map<String, Listener> listeners = new ConcurrentHashMap<>();
        conversation.answerAll((command, words) -> {
            String id = words.get(0);
            String group = words.get(1);
            Object result = switch (command) {
                case "get" -> service.getConfig(id, group, 10_000);
                case "publish" -> service.publishConfig(id, group, words.get(2));
                case "typed" -> service.publishConfig(id, group, words.get(2), words.get(3));
                case "cas" -> service.publishConfigCas(id, group, words.get(2), words.get(3));
                case "remove" -> service.removeConfig(id, group);
                case "watch" -> Fuzzy.watch(service, id, group, conversation);
                case "listen" -> {
                    listeners.put(id, new AbstractListener() {
                        @Override
                        public void receiveConfigInfo(String text) {
                            conversation.event(id, List.of(String.valueOf(text)));
                            // A third word is a text at which the listener fails.
                            if (words.size() > 2 && words.get(2).equals(text)) {
                                throw new IllegalStateException(text);
                            }
                        }
                    });
                    service.addListener(id, group, listeners.get(id));
                    yield true;
                }
                case "unlisten" -> {
                    service.removeListener(id, group, listeners.remove(id));
                    yield true;
                }
                default -> throw new IllegalArgumentException(command);
            };
            return List.of(String.valueOf(result));
        });
        Runtime.getRuntime().halt(0);
    }

    /** Apart, because only 3.x has these types. */
    private static final class Fuzzy {
        static Set<String> watch(ConfigService service, String pattern, String group, Conversation conversation)
                throws Exception {
            return service.fuzzyWatchWithGroupKeys(pattern, group, new AbstractFuzzyWatchEventWatcher() {
                        @Override
                        public void onEvent(ConfigFuzzyWatchChangeEvent event) {
                            conversation.event(pattern, List.of(event.getChangedType() + " " + event.getDataId()));
                        }
                    })
                    .get(30, TimeUnit.SECONDS);
        }
    }
}
