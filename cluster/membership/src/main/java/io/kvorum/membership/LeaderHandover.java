package io.kvorum.membership;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the Raft leadership to a member that is not a witness, because a witness runs no controllers. Thread-safe. */
public record LeaderHandover(EmbeddedStore store, ReplicatedLog log) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderHandover.class);
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofMillis(100);

    /** Keeps handing the leadership over, until the task is closed. Meanwhile a witness that leads brings the servers up to date. */
    public BackgroundTask startOnWitness() {
        BackgroundTask task = BackgroundTask.named("leader-handover")
                .every(() -> log.leadership().isSelf() ? RETRY : Duration.ofMinutes(1))
                .backoff(RETRY, LIMIT)
                .expecting(LogUnavailable.class)
                .start(() -> {
                    var _ = attempt();
                });
        store.onLeadership(_ -> task.wake());
        return task;
    }

    /** Returns false if this member does not lead, or no server is up to date. */
    public boolean attempt() throws InterruptedException {
        if (!log.leadership().isSelf()) {
            return false;
        }
        try (ExecutorService calls = Executors.newThreadPerTaskExecutor(Threads.virtual("leader-handover-query"))) {
            List<Callable<MemberId>> candidates = store.members().all().stream()
                    .filter(member -> !member.isWitness()
                            && !member.isLearner()
                            && !member.id().equals(log.self()))
                    .<Callable<MemberId>>map(member -> () -> requireCaughtUp(member.id()))
                    .toList();
            log.transferLeadership(calls.invokeAny(candidates), LIMIT);
            return true;
        } catch (ExecutionException | LogUnavailable | IllegalArgumentException e) {
            LOG.atDebug().setCause(e).log("no server can take over the leadership yet");
            return false;
        }
    }

    private MemberId requireCaughtUp(MemberId member) {
        if (!log.progress(member, LIMIT).isCaughtUp()) {
            throw new LogUnavailable("member " + member + " is still catching up");
        }
        return member;
    }
}
