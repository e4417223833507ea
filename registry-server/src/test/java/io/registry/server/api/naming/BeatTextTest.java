package io.registry.server.api.naming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.server.http.RejectedRequest;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BeatTextTest {

    @Test
    void aBeatOfAJavaClientIsReadInFull() {
        BeatText beat = BeatText.parse(
                "{\"port\":8080,\"ip\":\"10.1.1.1\",\"weight\":2.0,\"serviceName\":\"g@@s\","
                        + "\"cluster\":\"c1\",\"metadata\":{\"k\":\"v\"},\"scheduled\":false,\"period\":5000,\"stopped\":false}");

        assertThat(beat).isEqualTo(new BeatText("10.1.1.1", 8080, "c1", 2.0, true, Map.of("k", "v")));
    }

    @Test
    void missingFieldsGetDefaults() {
        assertThat(BeatText.parse("{\"cluster\":\"\",\"metadata\":null,\"cpu\":{\"x\":[1]}}"))
                .isEqualTo(new BeatText(null, null, null, 1.0, true, Map.of()));
    }

    @Test
    void numbersAndBooleansMayBeStrings() {
        assertThat(BeatText.parse("{\"port\":\"80\",\"weight\":\"3\",\"ephemeral\":\"false\"}"))
                .isEqualTo(new BeatText(null, 80, null, 3.0, false, Map.of()));
    }

    @Test
    void malformedOrOutOfRangeHeartbeatIsRejected() {
        for (String text : new String[] {"{not json", "[]", "1", "{\"metadata\":1}", "{\"weight\":\"x\"}"}) {
            assertThatThrownBy(() -> BeatText.parse(text)).as(text).isInstanceOf(RegistryException.class);
        }
        for (String text : new String[] {"{\"port\":65536}", "{\"port\":\"x\"}", "{\"ip\":\"a b\"}"}) {
            assertThatThrownBy(() -> BeatText.parse(text)).as(text).isInstanceOf(RejectedRequest.class);
        }
    }

    @Test
    void everySpellingOfFalseParsesAndBlankMeansDefault() {
        for (String no : new String[] {"false", "\"FALSE\"", "0", "\"no\""}) {
            assertThat(BeatText.parse("{\"ephemeral\":" + no + "}").ephemeral())
                    .as(no)
                    .isFalse();
        }
        assertThat(BeatText.parse("{\"weight\":\"\",\"ephemeral\":\"\"}"))
                .isEqualTo(new BeatText(null, null, null, 1.0, true, Map.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [1]                       | Parameter 'beat': [1] (expected: a JSON object)
            {"weight":{"a":1}}        | Parameter 'weight': {a=1} (expected: a text or a number)
            {"ip":["10.0.0.1"]}       | Parameter 'ip': [10.0.0.1] (expected: a text or a number)
            {"ephemeral":"maybe"}     | Parameter 'ephemeral': maybe (expected: true or false)
            {"metadata":{"a":{}}}     | metadata format incorrect:{a={}} (expected: a text as the value of a; an object or a list can be one, in quotes)
            """)
    void aRefusalNamesTheMemberTheValueAndTheRule(String beat, String refusal) {
        assertThatThrownBy(() -> BeatText.parse(beat)).hasMessage(refusal);
    }
}
