package io.kvorum.jraft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import io.kvorum.jraft.Eventually;
import io.kvorum.jraft.log.LogRecovery;
import io.kvorum.jraft.log.NoRetry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFilesTest {
    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private LogFiles files;

    private static LogEntry entry(long index) {
        var entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, 1));
        entry.setData(ByteBuffer.wrap(new byte[] {1, 2, (byte) index}));
        return entry;
    }

    @BeforeEach
    void writeThreeEntries(@TempDir Path directory) {
        files = new LogFiles(directory, new MembershipHistory(), () -> {}, _ -> {}, new NoRetry(), timers);
        files.open(LogRecovery.scan(directory));
        files.appendEntries(List.of(entry(1), entry(2), entry(3)));
    }

    @AfterEach
    void close() {
        timers.shutdownNow();
        files.shutdown();
    }

    @Test
    void truncatedEntryStaysReadableForAWhile() {
        files.truncatePrefix(3);

        assertThat(files.getEntry(1)).isNotNull();
        Eventually.until("it is gone", () -> files.getEntry(1) == null);
        assertThat(files.getEntry(3)).isNotNull();
    }

    @Test
    void entryFromTheDiskHasTheChecksumThatAFollowerComputes() {
        assertThat(files.getEntry(2).hasChecksum()).isTrue();
        assertThat(files.getEntry(2).getChecksum()).isEqualTo(entry(2).checksum());
    }
}
