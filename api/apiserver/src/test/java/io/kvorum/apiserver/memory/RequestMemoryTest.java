package io.kvorum.apiserver.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.model.share.ClientKey;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final long MB = 1 << 20;

    private final RequestMemory memory = new RequestMemory(20 * MB, 1000, Duration.ofMillis(1));

    private RequestMemory.Reservation open(String user) {
        return memory.open(ClientKey.ofUser(user), null);
    }

    @Test
    void serviceAccountsOfOneNamespaceHaveOneShare() {
        open("system:serviceaccount:shop:a").await(10 * MB);

        assertThat(open("system:serviceaccount:shop:b").tryGrow(MB)).isFalse();
        assertThat(open("system:serviceaccount:web:a").tryGrow(MB)).isTrue();
    }

    @Test
    void twoClientsWithManyRequestsLeaveMemoryForAThird() {
        for (int i = 0; i < 40; i++) {
            open(i < 20 ? "a" : "b").tryGrow(MB);
        }

        assertThat(open("c").tryGrow(5 * MB)).isTrue();
    }

    @Test
    void oneUserGetsHalfOfTheBudgetAndSmallRequestsAreNotCounted() {
        open("a").await(10 * MB);

        assertThatThrownBy(() -> open("a").await(MB))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.status().code()).isEqualTo(429));
        assertThat(open("a").tryGrow(1000)).isTrue();
        assertThat(open("b").tryGrow(10 * MB)).isTrue();
        assertThat(open("c").tryGrow(MB)).isFalse();
    }

    @Test
    void requestLargerThanTheBudgetRunsAloneAndReleasesEverything() {
        try (RequestMemory.Reservation huge = open("a")) {
            huge.await(100 * MB);
            assertThat(memory.usedBytes()).isEqualTo(10 * MB);
        }

        assertThat(memory.usedBytes()).isZero();
    }
}
