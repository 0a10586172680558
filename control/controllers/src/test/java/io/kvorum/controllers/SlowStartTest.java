package io.kvorum.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowStartTest {
    private static final List<Integer> ITEMS = IntStream.range(0, 200).boxed().toList();

    private final Queue<Integer> requested = new ConcurrentLinkedQueue<>();

    @Test
    void requestsEachItemOnce() {
        SlowStart.forEach(ITEMS, requested::add);

        assertThat(requested).containsExactlyInAnyOrderElementsOf(ITEMS);
    }

    @Test
    void stopsAfterTheBatchWithARejection() {
        assertThatThrownBy(() -> SlowStart.forEach(ITEMS, item -> {
                    requested.add(item);
                    if (item == 4) {
                        throw new IllegalArgumentException("exceeded quota");
                    }
                }))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("exceeded quota");

        assertThat(requested).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6);
    }
}
