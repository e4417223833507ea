package io.registry.server.http;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A handler with its description, from which {@code openapi.json} is rendered. Several routes may share one.
 *
 * @param summary one sentence for the users of the API
 * @param parameters all that the handler reads, except credentials
 * @param bodies what the request's body may be, other than a form with the parameters
 * @param responses what a successful response may be
 * @param textBytes the size of the longest text that a request must be able to carry; usually 0
 * @param cost null for the usual one of its route
 */
public record Operation(
        String summary,
        Handler handler,
        List<Param<?>> parameters,
        List<Content> bodies,
        List<Content> responses,
        int textBytes,
        @Nullable Function<HttpCall, Cost> cost) {

    /**
     * The content of a request or response.
     *
     * @param status that of a response
     * @param type a record, an array, a map or a scalar for JSON; {@code String} for text; {@code byte[]} for a file;
     *     {@code Void} for no body
     * @param arguments the type arguments of a generic type
     * @param enveloped whether the JSON is the {@code data} of a {@link ResultBody}
     */
    public record Content(int status, String mediaType, Class<?> type, List<Class<?>> arguments, boolean enveloped) {

        public Content(String mediaType, Class<?> type, List<Class<?>> arguments, boolean enveloped) {
            this(200, mediaType, type, arguments, enveloped);
        }
    }

    private static final String JSON = "application/json";

    public static Operation of(String summary, Handler handler) {
        return new Operation(summary, handler, List.of(), List.of(), List.of(), 0, null);
    }

    /** Returns an operation that reads its body, or writes its response, itself. */
    public static Operation stream(String summary, StreamHandler handler) {
        return of(summary, new StreamHandler.Streaming(handler));
    }

    public static Operation longPoll(String summary, LongPollHandler handler) {
        return of(summary, new LongPollHandler.Adapter(handler));
    }

    /** Adds parameters. Of two with one name, the first describes it. */
    public Operation params(Input... inputs) {
        Stream<Param<?>> more = Arrays.stream(inputs).flatMap(input -> input.params().stream());
        return new Operation(
                summary,
                handler,
                Stream.concat(parameters.stream(), more).toList(),
                bodies,
                responses,
                textBytes,
                cost);
    }

    /** Declares the record that the handler reads with {@link HttpCall#json}. */
    public Operation body(Class<?> type) {
        return withBody(new Content(JSON, type, List.of(), false));
    }

    /** Declares a file as the body. */
    public Operation upload(String mediaType) {
        return withBody(new Content(mediaType, byte[].class, List.of(), false));
    }

    /** Raises the limit of the body, if need be, so that a text of so many bytes fits in any encoding. */
    public Operation carrying(int textBytes) {
        return new Operation(summary, handler, parameters, bodies, responses, textBytes, cost);
    }

    /** Replaces the usual cost: that of a scan for an operator's GET, urgent if open to all, and otherwise small. */
    public Operation costing(Cost fixed) {
        return costing(call -> fixed);
    }

    /** Declares a cost that depends on the call. The function must be quick, and may refuse as the handler would. */
    public Operation costing(Function<HttpCall, Cost> ofCall) {
        return new Operation(summary, handler, parameters, bodies, responses, textBytes, ofCall);
    }

    /** Declares the {@code data} of a response in the envelope, such as {@code Page.class, Row.class}. */
    public Operation returns(Class<?> type, Class<?>... arguments) {
        return withResponse(new Content(JSON, type, List.of(arguments), true));
    }

    /** Declares a JSON response without the envelope. */
    public Operation returnsBare(Class<?> type, Class<?>... arguments) {
        return withResponse(new Content(JSON, type, List.of(arguments), false));
    }

    public Operation returnsText() {
        return withResponse(new Content("text/plain", String.class, List.of(), false));
    }

    /** Declares a response that has only a status. */
    public Operation returnsNothing(int status) {
        return withResponse(new Content(status, "", Void.class, List.of(), false));
    }

    public Operation returnsFile(String mediaType) {
        return withResponse(new Content(mediaType, byte[].class, List.of(), false));
    }

    boolean declares(Param<?> param) {
        return parameters.stream().anyMatch(each -> each.name().equals(param.name()));
    }

    public Operation handledBy(Handler other) {
        return new Operation(summary, other, parameters, bodies, responses, textBytes, cost);
    }

    private Operation withBody(Content body) {
        return new Operation(summary, handler, parameters, plus(bodies, body), responses, textBytes, cost);
    }

    private Operation withResponse(Content response) {
        return new Operation(summary, handler, parameters, bodies, plus(responses, response), textBytes, cost);
    }

    private static List<Content> plus(List<Content> contents, Content another) {
        return Stream.concat(contents.stream(), Stream.of(another)).toList();
    }
}
