package io.registry.server.core.model.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.registry.api.error.RegistryException;
import io.registry.server.core.config.GrayRules;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NacosLabelRuleTest {

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            1.0.0; env=canary;                           env=canary
            1.0.0; ' env = a , b ';                      env=a,b
            1.1.0; env=a;                                env=a
            1.1.0; env=a,b && AppName=orders;            env=a,b&&AppName=orders
            1.1.0; env=a || env=b || env=a,c;            env=a,b,c
            1.1.0; env=a && zone=x,y || zone=y,x&&env=b; env=a,b&&zone=x,y
            """)
    void aRuleOfNacosBecomesOursAndReturnsWithTheSameMeaning(String version, String expression, String ours) {
        assertThat(new NacosLabelRule(version, expression).labels()).isEqualTo(ours);
        assertThat(NacosLabelRule.of(labels(ours)).labels()).isEqualTo(ours);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            1.1.0; env=a || zone=x;                    a release of its own
            1.1.0; env=a && zone=x || env=b;           a release of its own
            1.1.0; env=a && zone=x || env=b && zone=y; a release of its own
            1.1.0; a=1&&b=1 || a=2&&b=1 || a=1&&b=2;   a release of its own
            1.1.0; env=a && env=b;                     each key once
            1.1.0; env=a ||;                           key=value
            1.1.0; env=a | env=b;                      key=value
            1.0.0; env;                                key=value
            1.0.0; env=a,;                             key=value
            1.0.0; env=a b;                            key=value
            1.0.0; env=a && zone=x;                    the grayVersion 1.1.0
            2.0.0; env=a;                              grayVersion: 2.0.0 (expected: 1.0.0 or 1.1.0)
            """)
    void aRuleThatIsMalformedOrThatOursCannotExpressIsRefused(String version, String expression, String reason) {
        assertThatThrownBy(new NacosLabelRule(version, expression)::labels)
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void aRuleThatNacosCannotExpressIsRefused() {
        assertThatThrownBy(() -> NacosLabelRule.of(labels("AppName=my shop")))
                .hasMessageStartingWith("labels: AppName=my shop (expected: values of ASCII letters");
        assertThatThrownBy(() -> NacosLabelRule.of(GrayRules.of("r", GrayRule.Kind.PERCENT, "5")))
                .hasMessageStartingWith("percent: 5 (expected: labels");
    }

    @Test
    void rulesOverlapUnlessOneLabelSeparatesThem() {
        assertThat(NacosLabelRule.overlap(labels("env=a&&zone=x"), labels("env=b")))
                .isFalse();
        assertThat(NacosLabelRule.overlap(labels("env=a,b"), labels("env=b"))).isTrue();
        assertThat(NacosLabelRule.overlap(labels("env=a"), labels("zone=x"))).isTrue();
    }

    private static GrayRule labels(String expression) {
        return GrayRules.of("r", GrayRule.Kind.LABELS, expression);
    }
}
