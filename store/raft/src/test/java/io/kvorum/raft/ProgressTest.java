package io.kvorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProgressTest {
    @Test
    void memberWithoutEntriesIsNotCaughtUpEvenIfTheLogIsShort() {
        assertThat(new Progress(0, 0, 18).isCaughtUp()).isFalse();
        assertThat(new Progress(18, 0, 0).isCaughtUp()).isTrue();
    }
}
