package io.kvorum.bench.cluster;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.kvorum.bench.measure.ProcessStats;
import io.kvorum.bench.measure.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A three-member cluster of one system under test. Not thread-safe. */
public final class Cluster implements AutoCloseable {
    private static final Duration SETTLING = Duration.ofMinutes(2);
    private static final long CALL_MILLIS = 1500;

    private final SystemUnderTest rival;
    private final CpuQuota quota;
    private final List<MemberLocation> seats;
    private final List<MemberProcess> members = new ArrayList<>();
    private final List<ManagedChannel> channels;

    public Cluster(SystemUnderTest rival, List<MemberLocation> seats, MemberChannels wires) {
        this(rival, new CpuQuota.None(), seats, wires);
    }

    /** @param quota the members' combined CPU limit; closed with the cluster */
    public Cluster(SystemUnderTest rival, CpuQuota quota, List<MemberLocation> seats, MemberChannels wires) {
        this.rival = rival;
        this.quota = quota;
        this.seats = List.copyOf(seats);
        this.channels = seats.stream().map(wires::open).toList();
    }

    public void start() {
        for (MemberLocation seat : seats) {
            members.add(MemberProcess.start(quota.bind(rival.command(seat, seats)), seat.directory()));
        }
        awaitLeader();
    }

    public SystemUnderTest rival() {
        return rival;
    }

    public MemberLocation seat(int member) {
        return seats.get(member);
    }

    public int size() {
        return seats.size();
    }

    public ManagedChannel channel(int member) {
        return channels.get(member);
    }

    public List<ProcessStats> figures() {
        return members.stream().map(MemberProcess::figures).toList();
    }

    public double cpuSeconds() {
        return figures().stream().mapToDouble(ProcessStats::cpuSeconds).sum();
    }

    public double compilerSeconds() {
        return figures().stream().mapToDouble(ProcessStats::compilerSeconds).sum();
    }

    public long writtenBytes() {
        return figures().stream().mapToLong(ProcessStats::writtenBytes).sum();
    }

    public void pause() {
        members.forEach(MemberProcess::pause);
    }

    public void resume() {
        members.forEach(MemberProcess::resume);
        awaitLeader();
    }

    /** Returns the leader, once all members agree on it and it accepts a write. */
    public int awaitLeader() {
        return Waits.until(SETTLING, () -> rival.name() + " has no leader", () -> {
            Optional<Integer> leader = leader();
            return leader.filter(this::writes);
        });
    }

    private Optional<Integer> leader() {
        List<StatusResponse> answers = new ArrayList<>();
        for (int member = 0; member < size(); member++) {
            answers.add(status(member).orElse(StatusResponse.getDefaultInstance()));
        }
        long leader = answers.getFirst().getLeader();
        boolean isAgreed = leader != 0 && answers.stream().allMatch(answer -> answer.getLeader() == leader);
        return isAgreed ? indexOf(answers, leader) : Optional.empty();
    }

    private static Optional<Integer> indexOf(List<StatusResponse> answers, long id) {
        return IntStream.range(0, answers.size())
                .filter(i -> answers.get(i).getHeader().getMemberId() == id)
                .boxed()
                .findFirst();
    }

    public Optional<StatusResponse> status(int member) {
        try {
            return Optional.of(maintenance(member).status(StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    private MaintenanceGrpc.MaintenanceBlockingStub maintenance(int member) {
        return MaintenanceGrpc.newBlockingStub(awake(member)).withDeadlineAfter(CALL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private KVGrpc.KVBlockingStub keys(int member) {
        return KVGrpc.newBlockingStub(awake(member)).withDeadlineAfter(CALL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Resets the backoff of a channel that failed while its member was down. */
    private ManagedChannel awake(int member) {
        ManagedChannel channel = channels.get(member);
        channel.resetConnectBackoff();
        return channel;
    }

    private boolean writes(int member) {
        PutRequest probe = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("/probe"))
                .setValue(ByteString.copyFromUtf8("x"))
                .build();
        try {
            return keys(member).put(probe).getHeader().getRevision() > 0;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    /** Transfers leadership to this member, so that every measurement has the same leader. */
    public void lead(int wanted) {
        var _ = Waits.until(SETTLING, () -> rival.name() + " does not move its leader", () -> {
            int leader = awaitLeader();
            if (leader == wanted) {
                return Optional.of(leader);
            }
            status(wanted).ifPresent(status -> move(leader, status.getHeader().getMemberId()));
            return Optional.empty();
        });
    }

    private void move(int leader, long target) {
        try {
            var _ = maintenance(leader)
                    .moveLeader(
                            MoveLeaderRequest.newBuilder().setTargetID(target).build());
        } catch (StatusRuntimeException e) {
            // Retried until the deadline.
        }
    }

    /** Compacts all history, as a Kubernetes API server does every five minutes. */
    public void compact() {
        int leader = awaitLeader();
        long newest = status(leader).orElseThrow().getHeader().getRevision();
        try {
            var _ = KVGrpc.newBlockingStub(channels.get(leader))
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(newest)
                            .setPhysical(true)
                            .build());
        } catch (StatusRuntimeException e) {
            throw new IllegalStateException(rival.name() + " cannot compact at " + newest, e);
        }
    }

    public void kill(int member) {
        members.get(member).kill();
    }

    /** Starts a killed member and waits until it has caught up with the leader. */
    public void restart(int member) {
        members.set(
                member,
                MemberProcess.start(
                        quota.bind(rival.command(seats.get(member), seats)),
                        seats.get(member).directory()));
        int leader = awaitLeader();
        long newest = status(leader).orElseThrow().getRaftIndex();
        var _ = Waits.until(
                SETTLING,
                () -> rival.name() + " does not catch up",
                () -> status(member)
                        .filter(status -> status.getRaftAppliedIndex() >= newest || status.getRaftIndex() >= newest)
                        .map(status -> member));
    }

    /** Stops a member gracefully and waits for it to exit. */
    public void end(int member, Duration timeout) {
        members.get(member).end(timeout);
    }

    /** Stops all members. Idempotent, and may be called from a shutdown hook. */
    public void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        members.forEach(MemberProcess::close);
        quota.close();
    }

    @Override
    public void close() {
        stop();
    }
}
