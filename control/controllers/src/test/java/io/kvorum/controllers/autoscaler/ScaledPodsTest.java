package io.kvorum.controllers.autoscaler;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.ObjectKey;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScaledPodsTest {
    @Test
    void autoscalersConflictUntilOneIsDeleted() {
        ScaledPods scaled = new ScaledPods();
        ObjectKey first = new ObjectKey("n", "first");
        ObjectKey second = new ObjectKey("n", "second");
        List<ObjectKey> pods = List.of(new ObjectKey("n", "pod"));
        assertThat(scaled.select(first, pods)).containsExactly("n/first");
        assertThat(scaled.select(second, pods)).containsExactly("n/first", "n/second");
        scaled.forget(first);
        assertThat(scaled.select(second, pods)).containsExactly("n/second");
    }
}
