package io.registry.server.testkit.nacos;

import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.registry.server.testkit.Envelope;
import io.registry.server.testkit.SdkConnection;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The gRPC port of a node. A client is known by the address of its transport. */
final class GrpcCalls extends HandlerRegistry {

    private final Node node;
    private final Publications publications;

    GrpcCalls(Node node, Publications publications) {
        this.node = node;
        this.publications = publications;
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        return name.equals(SdkConnection.UNARY.getFullMethodName())
                ? ServerMethodDefinition.create(SdkConnection.UNARY, (call, headers) -> request(call))
                : ServerMethodDefinition.create(SdkConnection.STREAM, (call, headers) -> stream(call));
    }

    private ServerCall.Listener<byte[]> stream(ServerCall<byte[], byte[]> call) {
        call.sendHeaders(new Metadata());
        call.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] bytes) {
                Envelope message = Envelope.decoded(bytes);
                if (message.type().equals("ConnectionSetupRequest")) {
                    if (node.isFull()) {
                        call.close(Status.OK, new Metadata());
                        return;
                    }
                    JsonNode setup = Node.JSON.readTree(message.body());
                    Client client = new Client(
                            call,
                            setup.at("/labels/AppName").asString("-"),
                            message.clientIp(),
                            text(setup, "clientVersion"));
                    node.connected(address(call), client);
                    if (setup.hasNonNull("abilityTable")) {
                        ObjectNode ack = Node.JSON.createObjectNode().put("module", "internal");
                        ack.putObject("abilityTable").put("supportPersistentInstanceByGrpc", true);
                        client.push("SetupAckRequest", ack);
                    }
                }
            }

            @Override
            public void onHalfClose() {
                node.disconnected(address(call));
                call.close(Status.OK, new Metadata());
            }

            @Override
            public void onCancel() {
                node.disconnected(address(call));
            }
        };
    }

    private ServerCall.Listener<byte[]> request(ServerCall<byte[], byte[]> call) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] bytes) {
                Envelope request = Envelope.decoded(bytes);
                call.sendHeaders(new Metadata());
                call.sendMessage(answer(address(call), request).encoded());
                call.close(Status.OK, new Metadata());
            }
        };
    }

    private Envelope answer(SocketAddress address, Envelope message) {
        String type = message.type();
        JsonNode request = Node.JSON.readTree(message.body());
        ObjectNode body =
                result(200, 0).put("requestId", request.path("requestId").asString(""));
        String response = type.replace("Request", "Response");
        if (type.equals("ServerCheckRequest")) {
            return envelope(
                    response, body.put("connectionId", address.toString()).put("supportAbilityNegotiation", true));
        }
        Client client = node.client(address);
        if (client == null) {
            return failure("ErrorResponse", 301, "Connection is unregistered.");
        }
        if (!message.headers().getOrDefault("accessToken", node.token()).equals(node.token())) {
            return failure(response, 403, "token expired!");
        }
        Service service =
                new Service(text(request, "namespace"), text(request, "groupName"), text(request, "serviceName"));
        switch (type) {
            case "HealthCheckRequest" -> {}
            case "InstanceRequest", "BatchInstanceRequest" -> {
                body.put("type", text(request, "type"));
                List<JsonNode> instances = request.has("instances")
                        ? request.get("instances").valueStream().toList()
                        : List.of(request.required("instance"));
                boolean withdraws = text(request, "type").equals("deregisterInstance");
                if (!publications.write(client, service, instances, withdraws)) {
                    return failure(
                            response,
                            400,
                            "Param check invalid:Param 'Metadata' is illegal, the param length should not exceed 1024.");
                }
            }
            case "SubscribeServiceRequest" -> {
                if (request.required("subscribe").asBoolean()) {
                    node.subscribe(client, service, text(request, "clusters"));
                } else {
                    client.subscriptions.remove(service);
                }
                body.set("serviceInfo", node.serviceInfo(service, text(request, "clusters"), false));
            }
            case "ServiceQueryRequest" -> {
                response = "QueryServiceResponse";
                boolean healthyOnly = request.path("healthyOnly").asBoolean(false);
                body.set("serviceInfo", node.serviceInfo(service, text(request, "cluster"), healthyOnly));
            }
            default -> {
                return failure("ErrorResponse", 302, "RequestHandler Not Found");
            }
        }
        return envelope(response, body);
    }

    private static String text(JsonNode request, String property) {
        return request.hasNonNull(property) ? request.get(property).asString() : "";
    }

    private static ObjectNode result(int resultCode, int errorCode) {
        return Node.JSON
                .createObjectNode()
                .put("resultCode", resultCode)
                .put("errorCode", errorCode)
                .put("success", resultCode == 200);
    }

    private static Envelope failure(String type, int errorCode, String message) {
        return envelope(type, result(500, errorCode).put("message", message));
    }

    private static Envelope envelope(String type, ObjectNode body) {
        return Envelope.of(type, Map.of(), "", body.toString());
    }

    private static SocketAddress address(ServerCall<?, ?> call) {
        return Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }
}
