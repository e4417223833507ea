package io.registry.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.registry.server.core.member.PeerBytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.json.JsonMapper;

/** Valid inputs for a fuzzer to start from. Most are the recordings of other tests. */
@NullMarked
final class Seeds {

    private Seeds() {}

    static List<byte[]> of(String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
    }

    static List<byte[]> hex(String... texts) {
        return Stream.of(texts).map(HexFormat.of()::parseHex).toList();
    }

    static byte[] resource(String name) throws IOException {
        return Files.readAllBytes(Path.of("src/test/resources", name));
    }

    /** Returns the stored formats whose names start with a prefix. */
    static List<byte[]> golden(String prefix) throws IOException {
        return Files.readAllLines(Path.of("../registry-core/src/test/resources/golden/formats.properties")).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> HexFormat.of().parseHex(line, line.indexOf('=') + 1, line.length()))
                .toList();
    }

    static List<byte[]> betweenMembers(String type) throws IOException {
        return hex(PeerBytes.recorded(type).toArray(String[]::new));
    }

    /** Returns the gRPC messages of both directions, each as its type, a space and its body. */
    static String[] grpcMessages() throws IOException {
        Path naming = Path.of("../registry-proto/src/test/resources/io/registry/proto/codec/recorded.txt");
        Stream<String> configuration = Files.readAllLines(Path.of("src/test/resources/config/grpc.jsonl")).stream()
                .map(JsonMapper.shared()::readTree)
                .flatMap(line -> Stream.of(line.path("request"), line.path("expected")))
                .filter(message -> message.has("type"))
                .map(message -> message.path("type").asString() + " " + message.path("body"));
        return Stream.concat(Files.readAllLines(naming).stream().filter(line -> !line.startsWith("#")), configuration)
                .toArray(String[]::new);
    }
}
