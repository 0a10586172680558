package io.kvorum.jraft.membership;

import com.alipay.sofa.jraft.entity.PeerId;
import io.kvorum.jraft.wire.InstanceCall;
import io.kvorum.jraft.wire.MemberInstances;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.PeerNetwork;
import io.kvorum.jraft.wire.PeerServer;
import io.kvorum.jraft.wire.proto.ProgressRequest;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.InstanceState;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms this member on another host, unless its previous instance is running. The members that record the new instance overlap every
 * quorum that the previous one could form. The task runs only while the instance is unconfirmed. Thread-safe.
 */
public final class InstanceConfirmation {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceConfirmation.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    /** Covers the restart of the original, and hosts that boot together. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(30);

    /** The low bits of an instance are random, so that two copies never propose the same one. */
    private static final long GENERATION = 1L << 32;

    private final PeerId self;
    private final MemberInstances instances;
    private final InstanceCall call;
    private final Supplier<List<Member>> members;
    private final Duration silence;

    /** Guarded by this, like the next field. */
    private @Nullable BackgroundTask task;

    private boolean isStopped;

    /** The start of the rounds in which enough members have responded. Used by the task. */
    private OptionalLong silentSinceNanos = OptionalLong.empty();

    public InstanceConfirmation(
            PeerId self, PeerNetwork network, Supplier<List<Member>> members, Duration electionTimeout) {
        this.self = self;
        this.instances = network.instances();
        this.call = new InstanceCall(network);
        this.members = members;
        this.silence = Collections.min(List.of(MAX_SILENCE, electionTimeout.multipliedBy(60)));
    }

    /** Closes all connections whenever an instance changes, so that each is checked again. */
    public void watch(PeerServer server, PeerClient client) {
        server.probeWith(member -> responds(member, client));
        instances.whenChanged(() -> {
            server.dropAll("a member has moved to another host");
            client.dropAll("a member has moved to another host");
            startIfNeeded();
        });
    }

    public synchronized void startIfNeeded() {
        if (instances.state() == InstanceState.UNCONFIRMED && task == null && !isStopped) {
            task = BackgroundTask.named("instance-confirmation")
                    .every(() -> instances.state() == InstanceState.UNCONFIRMED ? INTERVAL : Duration.ofDays(1))
                    .expecting(UncheckedIOException.class)
                    .uninterruptible()
                    .start(this::attempt);
        } else if (task != null) {
            task.wake();
        }
    }

    public synchronized void stop() {
        isStopped = true;
        if (task != null) {
            task.cancel();
        }
    }

    /** Returns true if the recorded instance of a member responds to this one. */
    private boolean responds(MemberId member, PeerClient client) {
        var request = ProgressRequest.newBuilder().setServerId(self.toString()).build();
        return PeerName.find(member, members.get())
                .map(peer -> client.ask(peer, request, PROBE_TIMEOUT)
                        .handle((response, _) -> response != null)
                        .join())
                .orElse(false);
    }

    private void attempt() {
        if (instances.state() != InstanceState.UNCONFIRMED) {
            return;
        }
        List<Member> all = members.get();
        List<InstanceCall.Response> responses = ask(all, 0);
        if (responses.stream().anyMatch(InstanceCall.Response::isRunning)) {
            instances.markDuplicate();
            return;
        }
        long now = System.nanoTime();
        if (!suffice(responses, all)) {
            silentSinceNanos = OptionalLong.empty();
        } else if (all.size() > 1 && silentSinceNanos.isEmpty()) {
            silentSinceNanos = OptionalLong.of(now);
        } else if (all.size() <= 1 || now - silentSinceNanos.getAsLong() >= silence.toNanos()) {
            silentSinceNanos = OptionalLong.empty();
            propose(
                    all,
                    responses.stream()
                            .mapToLong(InstanceCall.Response::recorded)
                            .reduce(instances.of(PeerName.id(self)), Math::max));
        }
    }

    private void propose(List<Member> all, long latest) {
        long proposed = (latest / GENERATION + 1) * GENERATION + new SecureRandom().nextLong(GENERATION);
        if (suffice(
                ask(all, proposed).stream()
                        .filter(response -> response.recorded() == proposed)
                        .toList(),
                all)) {
            instances.confirm(proposed);
            LOG.atInfo().log("the other members have confirmed this member on its host");
        }
    }

    private List<InstanceCall.Response> ask(List<Member> all, long proposed) {
        List<CompletableFuture<Optional<InstanceCall.Response>>> pending = all.stream()
                .flatMap(member -> call.send(PeerName.of(member), proposed).stream())
                .toList();
        return pending.stream().flatMap(response -> response.join().stream()).toList();
    }

    private boolean suffice(List<InstanceCall.Response> responses, List<Member> all) {
        List<MemberId> voters = all.stream()
                .filter(member -> !member.isLearner())
                .map(Member::id)
                .toList();
        List<MemberId> others =
                voters.stream().filter(id -> !id.equals(PeerName.id(self))).toList();
        long responding = responses.stream()
                .map(InstanceCall.Response::from)
                .distinct()
                .filter(others::contains)
                .count();
        return responding >= Math.min(others.size(), voters.size() - voters.size() / 2);
    }
}
