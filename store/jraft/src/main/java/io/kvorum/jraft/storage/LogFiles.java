package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.kvorum.jraft.log.DiskFullListener;
import io.kvorum.jraft.log.LogCorrupt;
import io.kvorum.jraft.log.LogRecovery;
import io.kvorum.jraft.log.LogSizes;
import io.kvorum.jraft.log.SegmentedLog;
import io.kvorum.jraft.log.StoredEntry;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import io.kvorum.model.task.Threads;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's log storage on the segment files. JRaft writes from one thread and reads from many. Errors are reported to {@code failed} with
 * their message, because JRaft passes on only a code.
 */
public final class LogFiles implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);
    /** The duration above which a disk write counts as slow, as in etcd. A shorter stall can already cause an election. */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private static final Duration SLOW_WARNING_INTERVAL = Duration.ofMinutes(10);

    /**
     * The delay before entries are truncated. JRaft reads an entry after releasing the lock under which it checked the index, and stops
     * if the entry is missing.
     */
    private static final Duration TRUNCATION_DELAY = Duration.ofSeconds(5);

    private final Path directory;
    private final ScheduledExecutorService timers;
    private final MembershipHistory memberships;
    private final Runnable membersSeen;
    private final Consumer<RuntimeException> failed;
    private final DiskFullListener watch;
    private final List<StoredEntry> recovered = new ArrayList<>();
    private final Histogram syncs = new Histogram(Buckets.DISK_SECONDS);
    private volatile long nextSlowWarningNanos = System.nanoTime();
    private @Nullable SegmentedLog log;

    /** @param membersSeen is called after a membership change entry is written */
    public LogFiles(
            Path directory,
            MembershipHistory memberships,
            Runnable membersSeen,
            Consumer<RuntimeException> failed,
            DiskFullListener watch,
            ScheduledExecutorService timers) {
        this.timers = timers;
        this.watch = watch;
        this.directory = directory;
        this.memberships = memberships;
        this.membersSeen = membersSeen;
        this.failed = failed;
    }

    /** Opens the log files. Runs before JRaft starts, because the files may contain this member's name in the Raft configuration. */
    public void open(LogRecovery scanned) {
        log = SegmentedLog.open(scanned, LogSizes.DEFAULT, watch);
        recovered.addAll(scanned.configurations());
        recovered.forEach(found -> note(LogEntryCodec.entry(found)));
    }

    @Override
    public boolean init(LogStorageOptions options) {
        recovered.forEach(found -> handOver(found, options.getConfigurationManager()));
        recovered.clear();
        return true;
    }

    private static void handOver(StoredEntry found, ConfigurationManager configurations) {
        LogEntry entry = LogEntryCodec.entry(found);
        var configuration = new ConfigurationEntry();
        configuration.setId(entry.getId());
        configuration.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
        if (entry.getOldPeers() != null) {
            configuration.setOldConf(new Configuration(entry.getOldPeers(), entry.getOldLearners()));
        }
        configurations.add(configuration);
    }

    private void note(LogEntry entry) {
        LogEntryCodec.settled(entry)
                .ifPresent(c -> memberships.note(entry.getId().getIndex(), c));
    }

    private SegmentedLog log() {
        if (log == null) {
            throw new IllegalStateException("the Raft log in %s is not open".formatted(directory));
        }
        return log;
    }

    @Override
    public void shutdown() {
        if (log != null) {
            log.close();
        }
    }

    @Override
    public long getFirstLogIndex() {
        return log().firstIndex();
    }

    @Override
    public long getLastLogIndex() {
        return log().lastIndex();
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        try {
            StoredEntry entry = log().entry(index);
            return entry == null ? null : LogEntryCodec.entry(entry);
        } catch (LogCorrupt | UncheckedIOException e) {
            failed.accept(e);
            throw e;
        }
    }

    @Override
    @SuppressWarnings("deprecation")
    public long getTerm(long index) {
        return log().term(index);
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        List<StoredEntry> batch = new ArrayList<>(entries.size());
        for (LogEntry entry : entries) {
            batch.add(LogEntryCodec.stored(entry));
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                note(entry);
            }
        }
        boolean isWritten = changed(() -> append(batch));
        if (batch.stream().anyMatch(entry -> entry.kind() == StoredEntry.Kind.CONFIGURATION)) {
            membersSeen.run();
        }
        return isWritten ? batch.size() : 0;
    }

    private void append(List<StoredEntry> batch) {
        long begun = System.nanoTime();
        log().append(batch);
        long took = System.nanoTime() - begun;
        syncs.observeNanos(took);
        if (took > SLOW.toNanos() && begun - nextSlowWarningNanos >= 0) {
            nextSlowWarningNanos = begun + SLOW_WARNING_INTERVAL.toNanos();
            LOG.atWarn()
                    .addKeyValue("took", Duration.ofNanos(took))
                    .addKeyValue("entries", batch.size())
                    .log("slow disk write to the Raft log");
        }
    }

    public Histogram syncs() {
        return syncs;
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        memberships.forgetBefore(firstIndexKept);
        if (firstIndexKept > log().lastIndex()) {
            return changed(() -> log().truncatePrefix(firstIndexKept));
        }
        Runnable drop = () -> changed(() -> log().dropBefore(firstIndexKept));
        var _ = timers.schedule(
                () -> Threads.start("raft-log-truncation", drop), TRUNCATION_DELAY.toMillis(), TimeUnit.MILLISECONDS);
        return true;
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        memberships.forgetAfter(lastIndexKept);
        return changed(() -> log().truncateSuffix(lastIndexKept));
    }

    @Override
    public boolean reset(long nextLogIndex) {
        memberships.forgetAfter(nextLogIndex - 1);
        return changed(() -> log().reset(nextLogIndex));
    }

    private boolean changed(Runnable change) {
        try {
            change.run();
            return true;
        } catch (UncheckedIOException e) {
            failed.accept(e);
            return false;
        }
    }
}
