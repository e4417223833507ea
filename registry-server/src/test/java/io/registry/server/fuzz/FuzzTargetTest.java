package io.registry.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keeps the targets usable between runs of the fuzzer, since they name some parsers only in strings. */
@NullMarked
@Tag("fuzzing")
@Tag("slow")
class FuzzTargetTest {

    @ParameterizedTest
    @EnumSource
    void eachParserReadsOneOfItsSeeds(FuzzTarget target) throws Throwable {
        for (Parser parser : target.parsers()) {
            boolean read = false;
            for (byte[] seed : parser.seeds()) {
                read |= parser.reads(seed);
            }
            assertThat(read).as(parser.name()).isTrue();
        }
    }
}
