package io.registry.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class GlobTest {
    private final Random random = new Random(1);

    @Test
    void matchesLikeARegularExpression() {
        for (int i = 0; i < 50_000; i++) {
            String pattern = word("aab*", 9);
            String text = word("aaaabb*", 13);
            assertThat(Glob.fits(pattern, text))
                    .as("%s on %s", pattern, text)
                    .isEqualTo(text.matches(pattern.replace("*", ".*")));
        }
    }

    @Test
    void aLongPatternCopiesNothingForAShortText() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        for (String pattern : List.of("*".repeat(100_000) + "z*", "*" + "z".repeat(100_000) + "*")) {
            Glob.fits(pattern, "orders");
            long before = threads.getCurrentThreadAllocatedBytes();
            boolean fits = Glob.fits(pattern, "orders");
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(pattern.length());
            assertThat(fits).isFalse();
        }
    }

    private String word(String letters, int lengthBound) {
        StringBuilder word = new StringBuilder();
        for (int left = random.nextInt(lengthBound); left > 0; left--) {
            word.append(letters.charAt(random.nextInt(letters.length())));
        }
        return word.toString();
    }
}
