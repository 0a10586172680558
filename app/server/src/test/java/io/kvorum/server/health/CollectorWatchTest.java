package io.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollectorWatchTest {
    @ParameterizedTest
    @CsvSource({
        "20, 19 19 19, 30, true",
        "20, 19 19, 30, false",
        "20, 19 19 5 19 19, 30, false",
        "20, 1 1 19 19 19, 30, true",
        "600, 599, 1, false"
    })
    void onlyAWholeMinuteOfCollectionsEndsTheProcess(long interval, String busySeconds, long count, boolean expected) {
        var watch = new CollectorWatch();
        var sample = new CollectorWatch.Sample(0, 0, 0);
        boolean isStuck = watch.isStuck(sample);

        for (String busy : busySeconds.split(" ")) {
            sample = new CollectorWatch.Sample(
                    sample.millis() + 1000 * interval,
                    sample.collectingMillis() + 1000 * Long.parseLong(busy),
                    sample.collections() + count);
            isStuck |= watch.isStuck(sample);
        }

        assertThat(isStuck).isEqualTo(expected);
    }
}
