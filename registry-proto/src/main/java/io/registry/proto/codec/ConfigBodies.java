package io.registry.proto.codec;

import io.registry.proto.envelope.Envelope;
import io.registry.proto.payload.ConfigRequest;
import io.registry.proto.payload.ConfigRequest.Entry;
import io.registry.proto.payload.ConfigRequest.Known;
import io.registry.proto.payload.NamingFuzzyWatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decodes configuration requests. */
public final class ConfigBodies {

    private ConfigBodies() {}

    /**
     * Decodes the request in an envelope.
     *
     * @throws MalformedBodyException if the body does not match its type
     * @throws UnknownTypeException if the type is not a configuration request
     */
    public static ConfigRequest decode(Envelope envelope) throws MalformedBodyException {
        return BodyParser.parseLong(envelope, body -> read(envelope.type(), body));
    }

    private static ConfigRequest read(String type, BodyParser body) throws MalformedBodyException {
        if (type.equals("ConfigFuzzyWatchRequest")) {
            NamingFuzzyWatchRequest watch = FuzzyWatchBody.read(body);
            return new ConfigRequest.Watch(
                    watch.groupKeyPattern(), watch.receivedGroupKeys(), watch.watchType(), watch.initializing());
        }
        Read read = new Read(body);
        Entry entry = read.entry();
        return switch (type) {
            case "ConfigQueryRequest" -> new ConfigRequest.Query(entry, read.tag);
            case "ConfigPublishRequest" -> new ConfigRequest.Publish(entry, read.content, read.casMd5, read.additions);
            case "ConfigRemoveRequest" -> new ConfigRequest.Remove(entry, read.tag);
            case "ConfigBatchListenRequest" -> new ConfigRequest.Listen(read.listen, read.known, read.compareAll);

            default -> throw new UnknownTypeException(type);
        };
    }

    /** The union of the fields of all request types and their nested entries. */
    private static final class Read {
        private String dataId = "";
        private String group = "";
        private String tenant = "";
        private String tag = "";
        private @Nullable String content;
        private @Nullable String md5;
        private String outcome = "";
        private String reason = "";
        private String casMd5 = "";
        private Map<String, String> additions = Map.of();
        private boolean listen = true;
        private boolean compareAll;
        private List<Known> known = List.of();

        Read(BodyParser body) throws MalformedBodyException {
            body.enterObject();
            for (String name = body.nextProperty(); name != null; name = body.nextProperty()) {
                switch (name) {
                    case "dataId" -> dataId = body.string();
                    case "group" -> group = body.string();
                    case "tenant" -> tenant = body.string();
                    case "tag" -> tag = body.string();
                    case "content" -> content = body.content();
                    case "md5" -> md5 = body.stringOrNull();
                    case "outcome" -> outcome = body.string();
                    case "reason" -> reason = body.string();
                    case "casMd5" -> casMd5 = body.string();
                    case "additionMap" -> additions = body.strings();
                    case "listen" -> listen = body.bool();
                    case "compareAll" -> compareAll = body.bool();
                    case "configListenContexts" -> known = known(body);
                    default -> body.skip();
                }
            }
        }

        private static List<Known> known(BodyParser body) throws MalformedBodyException {
            List<Known> all = new ArrayList<>();
            if (body.enterArray()) {
                while (body.nextElement()) {
                    Read each = new Read(body);
                    all.add(new Known(each.entry(), each.md5, each.outcome, each.reason));
                }
            }
            return all;
        }

        private Entry entry() {
            return new Entry(dataId, group, tenant);
        }
    }
}
