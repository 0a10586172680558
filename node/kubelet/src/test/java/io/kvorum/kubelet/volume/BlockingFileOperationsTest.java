package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BlockingFileOperationsTest {
    @Test
    void anUnresponsiveShareBlocksOneThreadPerOperationAndNoCarrierThread() throws IOException {
        BlockingFileOperations work = new BlockingFileOperations(1, Duration.ofSeconds(1));
        Semaphore answer = new Semaphore(0);
        List<Boolean> virtual = Collections.synchronizedList(new ArrayList<>());
        BlockingFileOperations.Act silent = () -> {
            virtual.add(Thread.currentThread().isVirtual());
            answer.acquireUninterruptibly();
            return true;
        };

        assertThatThrownBy(() -> work.run("one", silent))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("still running");
        assertThatThrownBy(() -> work.run("one", silent)).hasMessageContaining("still running");
        assertThatThrownBy(() -> work.run("two", () -> false)).hasMessageContaining("too many operations are waiting");
        assertThat(virtual).containsExactly(false);

        answer.release(2);
        assertThat(work.run("one", silent)).isTrue();
        assertThat(work.run("two", () -> false)).isFalse();
    }

    @Test
    void failuresArePropagatedUnchanged() {
        BlockingFileOperations work = new BlockingFileOperations(1, Duration.ofSeconds(30));

        assertThatThrownBy(() ->
                        work.run("one", () -> LocalPathDirectories.make(LocalPathDirectory.of("/data", "other"), 0)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> work.run("one", () -> {
                    throw new IOException("disk is full");
                }))
                .isInstanceOf(IOException.class)
                .hasMessage("disk is full");
    }
}
