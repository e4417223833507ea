package io.registry.server.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

class TableTest {

    @Test
    void aChineseCharacterTakesTwoColumnsAndAnAccentNone() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<JsonNode> rows = Stream.of("订单服务", "cafe\u0301", "@|a b|@")
                .<JsonNode>map(JsonNodeFactory.instance::stringNode)
                .toList();

        new Table()
                .column("NAME", "")
                .column("X", "/absent")
                .print(new PrintStream(out, true, StandardCharsets.UTF_8), rows);

        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .containsExactly("NAME      X", "订单服务  -", "cafe\u0301      -", "@|a b|@   -");
    }
}
