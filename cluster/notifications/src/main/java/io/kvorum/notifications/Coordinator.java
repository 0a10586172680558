package io.kvorum.notifications;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.SiteSummary;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which notifications to create, and whether this server sends them. For each receiver, the servers that have it and reach each
 * other select one sender. Does no I/O. Thread-safe.
 */
final class Coordinator {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    /** The time that the other servers and the pods have to start. */
    private static final Duration START_GRACE = Duration.ofSeconds(60);
    /** A server whose last check is older stops sending, including heartbeats. */
    private static final Duration MAX_CHECK_AGE = Duration.ofSeconds(45);
    /** The time for which other servers are preferred to one that could not deliver. */
    private static final Duration FAILURE_RETENTION = Duration.ofMinutes(10);

    private static final Comparator<Candidate> PREFERENCE = Comparator.comparing(
                    (Candidate candidate) -> candidate.state().isFailing())
            .thenComparing(candidate -> !candidate.state().isSender())
            .thenComparing(Candidate::isStarting)
            .thenComparing(Candidate::server);

    private final Run run;
    private final ProblemDamper damper = new ProblemDamper();
    private final Map<String, Channel> channels = new TreeMap<>();
    private final Map<String, String> peerRuns;
    private final boolean isRestart;
    private Duration lastCheck = Duration.ZERO;
    private List<HealthProblem> advice = List.of();
    private @Nullable SiteSummary summary;

    /** One run of this server, from its start to its stop. */
    record Run(String server, String id, String bootId, Supplier<Duration> uptime, InstantSource clock) {}

    private record Candidate(String server, boolean isStarting, PeerState.ReceiverState state) {}

    /** This server's state for one receiver. */
    private static final class Channel {
        private Outbox outbox = Outbox.EMPTY;
        private boolean isSender;
        private Duration failingUntil = Duration.ZERO;
        /** This server was down, no other server is known to have kept running, and no server has reported that yet. */
        private boolean hasUnreportedOutage;
    }

    /** @param saved null at the first start with notifications */
    Coordinator(Run run, List<Receiver> receivers, @Nullable SavedState saved) {
        this.run = run;
        this.peerRuns = new TreeMap<>(saved == null ? Map.of() : saved.peerRuns());
        this.isRestart = saved != null && saved.isRestart(run.clock().instant(), run.bootId());
        for (Receiver receiver : receivers) {
            var channel = new Channel();
            if (saved != null) {
                channel.outbox = saved.outboxes().getOrDefault(receiver.id(), Outbox.EMPTY);
                channel.hasUnreportedOutage = !isRestart;
            }
            channels.put(receiver.id(), channel);
        }
    }

    /** @param peers the current states of the other servers that are reachable */
    synchronized void check(ClusterStatus status, List<PeerState> peers) {
        lastCheck = run.uptime().get();
        advice = status.advice();
        summary = SiteSummary.of(status);
        damper.observe(status, lastCheck);
        peers.forEach(this::merge);
        if (peers.stream().anyMatch(peer -> hasKeptSiteRunning(peer, status))) {
            channels.values().forEach(channel -> channel.hasUnreportedOutage = false);
        }
        channels.forEach((id, channel) -> {
            selectSender(channel, candidates(id, peers));
            if (channel.isSender && (isRestart || !isStarting())) {
                enqueueChanges(channel, status);
            }
        });
        if (!hasUnreportedOutage()) {
            peers.forEach(peer -> peerRuns.put(peer.server(), peer.runId()));
            peerRuns.keySet()
                    .retainAll(status.servers().stream()
                            .map(ClusterStatus.Server::name)
                            .toList());
        }
    }

    /** A witness runs no pods, and has the same run ID after each start. */
    private boolean hasKeptSiteRunning(PeerState peer, ClusterStatus status) {
        return peer.runId().equals(peerRuns.get(peer.server()))
                && status.servers().stream()
                        .noneMatch(server -> server.name().equals(peer.server())
                                && server.role().equals("witness"));
    }

    private static List<Candidate> candidates(String receiverId, List<PeerState> peers) {
        return peers.stream()
                .flatMap(peer -> Stream.ofNullable(peer.receivers().get(receiverId))
                        .map(state -> new Candidate(peer.server(), peer.isStarting(), state)))
                .toList();
    }

    /** The preferred server takes over only after the previous sender has stopped sending, or has become unreachable. */
    private void selectSender(Channel channel, List<Candidate> others) {
        var self = new Candidate(run.server(), isStarting(), stateOf(channel));
        List<Candidate> senders =
                others.stream().filter(other -> other.state().isSender()).toList();
        channel.isSender = (channel.isSender || senders.isEmpty())
                && others.stream().allMatch(other -> PREFERENCE.compare(self, other) <= 0);
        if (senders.stream().anyMatch(sender -> !sender.isStarting())) {
            channel.hasUnreportedOutage = false;
        }
    }

    private void enqueueChanges(Channel channel, ClusterStatus status) {
        List<HealthProblem> reported = channel.outbox.open();
        List<HealthProblem> open = openProblems(reported, status);
        List<HealthProblem> started = new ArrayList<>(Notification.without(open, reported));
        List<HealthProblem> resolved = Notification.without(reported, open).stream()
                .map(problem -> withReason(problem, status))
                .toList();
        var event = started.isEmpty() ? Notification.Event.RECOVERY : Notification.Event.PROBLEM;
        if (channel.hasUnreportedOutage) {
            channel.hasUnreportedOutage = false;
            event = Notification.Event.OUTAGE;
            started.addFirst(Notification.OUTAGE);
        }
        if (!started.isEmpty() || !resolved.isEmpty()) {
            channel.outbox = channel.outbox.add(new Notification(
                    channel.outbox.nextId(run.id()),
                    event,
                    run.clock().instant(),
                    run.server(),
                    open,
                    started,
                    resolved));
        }
    }

    private static HealthProblem withReason(HealthProblem resolved, ClusterStatus status) {
        return Notification.without(List.of(resolved), status.acknowledged()).isEmpty()
                ? resolved.withMessage(resolved.message() + " An administrator has acknowledged this.")
                : resolved;
    }

    /** Pods keep running during a restart, so an unavailable workload is the only change that need not wait for the start to end. */
    private List<HealthProblem> openProblems(List<HealthProblem> reported, ClusterStatus status) {
        List<HealthProblem> open = damper.open(reported, status, lastCheck);
        if (!isStarting()) {
            // The site is not healthy again while another problem waits for its delay.
            return open.isEmpty() && !status.problemDetails().isEmpty() ? reported : open;
        }
        Stream<HealthProblem> workloads = Notification.without(open, reported).stream()
                .filter(problem -> problem.is(ProblemKind.WORKLOAD_UNAVAILABLE));
        return Stream.concat(workloads, reported.stream()).toList();
    }

    synchronized void merge(PeerState peer) {
        peer.receivers().forEach((id, state) -> {
            Channel channel = channels.get(id);
            if (channel != null) {
                channel.outbox = channel.outbox.merge(state.outbox());
            }
        });
    }

    synchronized PeerState state() {
        Map<String, PeerState.ReceiverState> states = new TreeMap<>();
        if (isChecking()) {
            channels.forEach((id, channel) -> states.put(id, stateOf(channel)));
        }
        return new PeerState(run.server(), run.id(), isStarting(), states);
    }

    /** Omits the stop while an outage is unreported, so that the next run reports it. */
    synchronized SavedState saved(boolean isStopping) {
        Map<String, Outbox> outboxes = new TreeMap<>();
        channels.forEach((id, channel) -> outboxes.put(id, channel.outbox));
        var stop = new SavedState.Stop(run.clock().instant(), run.bootId());
        return new SavedState(peerRuns, outboxes, isStopping && !hasUnreportedOutage() ? stop : null);
    }

    synchronized boolean isSender(Receiver receiver) {
        return channel(receiver).isSender && isChecking();
    }

    synchronized boolean isStarting() {
        return lastCheck.compareTo(START_GRACE) < 0;
    }

    synchronized List<Notification> pending(Receiver receiver) {
        return channel(receiver).outbox.pending();
    }

    /** Returns a test or heartbeat with the open problems. It is not queued. */
    synchronized Notification current(Receiver receiver, Notification.Event event) {
        return new Notification(
                run.id() + "-" + run.uptime().get().toMillis(),
                event,
                run.clock().instant(),
                run.server(),
                channel(receiver).outbox.open(),
                event == Notification.Event.TEST ? List.of(Notification.TEST) : List.of(),
                List.of());
    }

    /** Returns the advice of the last status. It is not queued, because it causes no notification of its own. */
    synchronized List<HealthProblem> advice() {
        return advice;
    }

    synchronized void finish(Receiver receiver, Notification notification) {
        Channel channel = channel(receiver);
        channel.outbox = channel.outbox.finish(notification);
    }

    synchronized void setFailing(Receiver receiver, boolean isFailing) {
        channel(receiver).failingUntil = isFailing ? run.uptime().get().plus(FAILURE_RETENTION) : Duration.ZERO;
    }

    private PeerState.ReceiverState stateOf(Channel channel) {
        return new PeerState.ReceiverState(
                channel.isSender, channel.failingUntil.compareTo(lastCheck) > 0, channel.outbox);
    }

    private boolean isChecking() {
        return run.uptime().get().minus(lastCheck).compareTo(MAX_CHECK_AGE) <= 0;
    }

    private boolean hasUnreportedOutage() {
        return channels.values().stream().anyMatch(channel -> channel.hasUnreportedOutage);
    }

    private Channel channel(Receiver receiver) {
        return Objects.requireNonNull(channels.get(receiver.id()));
    }

    /** Returns the summary of the last check. */
    synchronized Optional<SiteSummary> summary() {
        return Optional.ofNullable(summary);
    }
}
