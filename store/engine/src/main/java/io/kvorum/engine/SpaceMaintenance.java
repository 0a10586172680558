package io.kvorum.engine;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.defrag.DatabaseFile;
import io.kvorum.engine.defrag.DefragmentationCoordinator;
import io.kvorum.engine.defrag.MemberDefragmenter;
import io.kvorum.model.Bytes;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.Alarm;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.StoreException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Disarms NOSPACE alarms that no longer apply and, on the leader, compacts near the quota and coordinates defragmentation. Thread-safe. */
public final class SpaceMaintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceMaintenance.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration COMPACTION_INTERVAL = Duration.ofSeconds(10);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
    /** The fraction of the quota below which the alarm is disarmed. The margin keeps the next few writes from raising the alarm again. */
    private static final double DISARM_BELOW_QUOTA = 0.8;

    private final ReplicatedLog log;
    private final Maintenance maintenance;
    private final DatabaseFile file;
    private final MemberDefragmenter defragmenter;
    private final EmbeddedStore store;
    private final EarlyCompaction compaction = new EarlyCompaction();
    private final BackgroundTask task;
    private final BackgroundTask compactionTask;

    SpaceMaintenance(
            EmbeddedStore store, ReplicatedLog log, Maintenance maintenance, DatabaseFile file, LongSupplier nanoTime) {
        this.store = store;
        this.log = log;
        this.maintenance = maintenance;
        this.file = file;
        this.defragmenter = new MemberDefragmenter(file, nanoTime);
        this.task = periodic("space-maintenance", INTERVAL).build(this::check);
        this.compactionTask = periodic("early-compaction", COMPACTION_INTERVAL).build(this::compactNearQuota);
    }

    private static BackgroundTask.Builder periodic(String name, Duration interval) {
        return BackgroundTask.named(name)
                .after(interval)
                .every(interval)
                .backoff(Duration.ofSeconds(5), interval)
                .expecting(
                        StoreException.class, LogUnavailable.class, BackendException.class, UncheckedIOException.class)
                .uninterruptible();
    }

    public MemberDefragmenter defragmenter() {
        return defragmenter;
    }

    /** @param isDefragmenting false to never defragment this member automatically; as the leader, it still coordinates the others */
    public void start(boolean isDefragmenting) {
        if (isDefragmenting) {
            defragmenter.enable();
        }
        task.start();
        compactionTask.start();
    }

    void compactNearQuota() {
        compaction.next(store.memberStatus(), maintenance.quotaBytes()).ifPresent(store::compact);
    }

    void check() {
        disarmAlarms();
        new DefragmentationCoordinator(log.self(), this::ask, file::appliedIndex).run(log.leadership(), log.members());
    }

    private Bytes ask(MemberId member, Bytes query) {
        return member.equals(log.self()) ? defragmenter.answer(query) : log.ask(member, query, QUERY_TIMEOUT);
    }

    /** Disarms the NOSPACE alarms that no longer apply. Another member that still exceeds its quota keeps or raises its own alarm. */
    private void disarmAlarms() {
        for (Alarm alarm : maintenance.alarms()) {
            if (alarm.kind() != Alarm.Kind.NO_SPACE || !isResponsibleFor(alarm) || !file.isHealthy()) {
                continue;
            }
            long inUseBytes = file.usage().inUseBytes();
            if (inUseBytes < DISARM_BELOW_QUOTA * maintenance.quotaBytes()) {
                maintenance.end(alarm);
                LOG.atInfo()
                        .addKeyValue("bytes-in-use", inUseBytes)
                        .addKeyValue("quota-bytes", maintenance.quotaBytes())
                        .log("the database is below its quota again; disarmed the NOSPACE alarm");
            }
        }
    }

    /**
     * Returns true if this member handles the alarm. Each member handles its own alarm, and the leader also handles the alarms of
     * removed members.
     */
    private boolean isResponsibleFor(Alarm alarm) {
        return alarm.member() == log.self().value()
                || (log.leadership().isSelf()
                        && log.members().stream().noneMatch(each -> each.id().value() == alarm.member()));
    }

    @Override
    public void close() {
        task.cancel();
        compactionTask.cancel();
        defragmenter.close();
    }
}
