package io.kvorum.network.virtualip;

import io.kvorum.network.virtualip.Claim.Role;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this server holds one virtual IP; see docs/decisions/virtual-ip.md. Deterministic and single-threaded. All times are
 * milliseconds of a monotonic clock. A foreign host is one that answers for the address but sends no claims. A rival is a server of another cluster.
 *
 * <pre>
 * STANDBY   to CANDIDATE  no server holds the address, or its holder has a lower priority
 * CANDIDATE to STANDBY    that is no longer so, there is a better candidate, or a foreign host answers
 * CANDIDATE to HOLDER     the candidacy has lasted long enough
 * HOLDER    to STANDBY    there is a better holder, a foreign host keeps answering, or an older rival holds the address
 * </pre>
 */
final class AddressElection {
    static final long CLAIM_INTERVAL = 200;
    private static final long HOLDER_TIMEOUT = 3 * CLAIM_INTERVAL;
    /** Applies while a silent holder's kernel answers, until its standby claims the address. Longer than the address's kernel lifetime. */
    private static final long PAUSED_HOLDER_TIMEOUT = 9000;

    private static final int MAX_UNANSWERED_PROBES = 3;

    private static final long CANDIDACY = 200;
    private static final long HANDOVER_CANDIDACY = 25;
    private static final long CANDIDATE_INTERVAL = 75;
    /** Longer than servers disagree about the quorum during a leader election. */
    private static final long PREEMPTION_DELAY = 2000;

    private static final long PEER_RETENTION = 5000;
    /** Longer than the kernel of a killed holder keeps the address. */
    private static final long HOLDER_RETENTION = 12_000;

    private static final long FOREIGN_TIMEOUT = 700;
    /** After a partition, a server's kernel can answer this long before its claim arrives. */
    private static final long FOREIGN_CONFIRMATION = 350;

    private static final long PROBE_INTERVAL_WITHOUT_QUORUM = 800;
    private static final long ANNOUNCEMENT_INTERVAL = 400;
    private static final long IDLE_ANNOUNCEMENT_INTERVAL = 800;
    private static final long ANNOUNCING_WITHOUT_QUORUM = 1000;
    private static final long IDLE_INTERVAL = 10_000;
    /** The claims of further servers are ignored. */
    private static final int MAX_PEERS = 64;

    private static final long NEVER = Long.MIN_VALUE / 2;

    /**
     * The frames to send after a step.
     *
     * @param claim null for none
     * @param pauseMillis the time until the next step, unless a claim arrives earlier
     */
    record Actions(@Nullable Claim claim, boolean probes, boolean announces, long pauseMillis) {}

    private record Peer(List<Mac> interfaces, Claim claim, long heardAt) {}

    private record ForeignHost(Mac mac, long firstAnswerAt, long lastAnswerAt) {}

    private record Rival(List<Mac> interfaces, Role role, Seniority seniority, long heardAt) {}

    private final Mac self;
    private final long startedAt;
    private final Map<Mac, Peer> peers = new LinkedHashMap<>();
    private @Nullable ForeignHost foreign;
    private final Map<Mac, Rival> rivals = new LinkedHashMap<>();
    private Role role = Role.STANDBY;
    private int priority;
    private long roleSince = NEVER;
    private long steppedAt;
    private long equalHolderAt;
    private long holderAnsweredAt = NEVER;
    private int unansweredProbes;
    private long contestedAt = NEVER;
    private long claimedAt = NEVER;
    private long probedAt = NEVER;
    private long announcedAt = NEVER;

    AddressElection(Mac self, long now) {
        this.self = self;
        this.startedAt = now;
        this.steppedAt = now;
        this.equalHolderAt = now;
    }

    /** Continues the role of an earlier process on this host, whose address is still on the interface. */
    static AddressElection asHolder(Mac self, long now) {
        var election = new AddressElection(self, now);
        election.role = Role.HOLDER;
        election.roleSince = now;
        return election;
    }

    /** @param interfaces those of the claiming server; the first one sent the claim */
    void onClaim(List<Mac> interfaces, Claim claim, long now) {
        Peer before = peers.get(interfaces.getFirst());
        if (before == null && peers.size() >= MAX_PEERS) {
            return;
        }
        peers.put(interfaces.getFirst(), new Peer(interfaces, claim, now));
        if (foreign != null && interfaces.contains(foreign.mac())) {
            foreign = null;
        }
        // Only the holder sends claims at rest, so neighbours may have cached the other server.
        contestedAt = now;
        if (before == null || before.claim().role() != claim.role()) {
            announcedAt = NEVER;
        }
    }

    void onRivalClaim(List<Mac> interfaces, Claim claim, Seniority seniority, long now) {
        peers.remove(interfaces.getFirst());
        if (rivals.size() < MAX_PEERS || rivals.containsKey(interfaces.getFirst())) {
            rivals.put(interfaces.getFirst(), new Rival(interfaces, claim.role(), seniority, now));
        }
        if (foreign != null && interfaces.contains(foreign.mac())) {
            foreign = null;
        }
        if (claim.role() == Role.HOLDER) {
            contestedAt = now;
        }
    }

    /** Records that another host has answered a probe or announced the address. */
    void onAnswer(Mac from, long now) {
        Optional<Peer> peer = peers.values().stream()
                .filter(each -> each.interfaces().contains(from))
                .findFirst();
        if (peer.isEmpty()
                && rivals.values().stream()
                        .noneMatch(rival -> rival.interfaces().contains(from))) {
            foreign = new ForeignHost(from, foreign == null ? now : foreign.firstAnswerAt(), now);
        } else if (peer.isPresent() && peer.get().claim().role() == Role.HOLDER) {
            holderAnsweredAt = now;
            unansweredProbes = 0;
        }
        contestedAt = now;
    }

    /** Decides on the role. Call it after passing on all frames that have arrived. */
    Actions step(Readiness readiness, boolean isStopping, long now) {
        expire(now);
        var before = new Claim(role, priority);
        priority = isStopping ? Readiness.STOPPING : readiness.priority();
        if (anyPeer(Role.HOLDER, HOLDER_TIMEOUT, now, peer -> peer.claim().priority() >= priority)) {
            equalHolderAt = now;
        }
        role = switch (role) {
            case STANDBY -> mayTake(readiness, now) ? Role.CANDIDATE : Role.STANDBY;
            case CANDIDATE -> mayTake(readiness, now) ? roleOfCandidate(now) : Role.STANDBY;
            case HOLDER -> mustYield(readiness, now) ? Role.STANDBY : Role.HOLDER;
        };
        if (role != before.role()) {
            roleSince = now;
            contestedAt = now;
            announcedAt = NEVER;
        }
        if (role != before.role() || priority != before.priority()) {
            claimedAt = NEVER;
        }
        steppedAt = now;
        return actions(readiness, now);
    }

    boolean isHolder() {
        return role == Role.HOLDER;
    }

    /** Returns the foreign host that has been answering for too long to be a killed server. */
    Optional<Mac> foreignHost() {
        return Optional.ofNullable(foreign)
                .filter(_ -> hasForeignAnsweredFor(PEER_RETENTION))
                .map(ForeignHost::mac);
    }

    Optional<Mac> rival() {
        return rivals.keySet().stream().findFirst();
    }

    private void expire(long now) {
        peers.values()
                .removeIf(peer -> now - peer.heardAt()
                        >= (peer.claim().role() == Role.HOLDER ? HOLDER_RETENTION : PEER_RETENTION));
        rivals.values().removeIf(rival -> now - rival.heardAt() >= PEER_RETENTION);
        if (foreign != null && now - foreign.lastAnswerAt() >= FOREIGN_TIMEOUT) {
            foreign = null;
        }
    }

    private boolean mayTake(Readiness readiness, long now) {
        return priority != Readiness.STOPPING
                && now - startedAt >= HOLDER_TIMEOUT
                && (foreign == null || readiness.isLeader())
                && rivals.values().stream()
                        .noneMatch(rival -> rival.seniority() == Seniority.OLDER
                                || (rival.seniority() == Seniority.SIMILAR && holds(rival, now)))
                && !anyPeer(Role.HOLDER, HOLDER_TIMEOUT, now, peer -> !mayPreempt(peer, now))
                && !anyPeer(Role.CANDIDATE, CANDIDACY, now, this::isBetter);
    }

    private boolean mayPreempt(Peer holder, long now) {
        int other = holder.claim().priority();
        return other == Readiness.STOPPING
                || (other < Readiness.SERVING && priority >= Readiness.SERVING)
                || now - equalHolderAt >= PREEMPTION_DELAY;
    }

    private Role roleOfCandidate(long now) {
        boolean isHandover =
                anyPeer(Role.HOLDER, HOLDER_TIMEOUT, now, peer -> peer.claim().priority() == Readiness.STOPPING);
        boolean isHolderPaused = holderAnsweredAt >= roleSince
                && unansweredProbes <= MAX_UNANSWERED_PROBES
                && anyPeer(Role.HOLDER, PAUSED_HOLDER_TIMEOUT, now, peer -> now - peer.heardAt() >= HOLDER_TIMEOUT);
        boolean isElected = now - roleSince >= (isHandover ? HANDOVER_CANDIDACY : CANDIDACY) && !isHolderPaused;
        return isElected ? Role.HOLDER : Role.CANDIDATE;
    }

    private boolean mustYield(Readiness readiness, long now) {
        boolean wasPaused = now - steppedAt >= HOLDER_TIMEOUT;
        return anyPeer(Role.HOLDER, HOLDER_TIMEOUT, now, peer -> wasPaused || isBetter(peer))
                || (!readiness.isLeader() && hasForeignAnsweredFor(FOREIGN_CONFIRMATION))
                || rivals.values().stream().anyMatch(rival -> holds(rival, now) && prevails(rival));
    }

    private static boolean holds(Rival rival, long now) {
        return rival.role() == Role.HOLDER && now - rival.heardAt() < HOLDER_TIMEOUT;
    }

    private boolean prevails(Rival rival) {
        return switch (rival.seniority()) {
            case OLDER -> true;
            case SIMILAR -> rival.interfaces().getFirst().bits() < self.bits();
            case YOUNGER -> false;
        };
    }

    private boolean hasForeignAnsweredFor(long time) {
        return foreign != null && foreign.lastAnswerAt() - foreign.firstAnswerAt() >= time;
    }

    private boolean isBetter(Peer peer) {
        int other = peer.claim().priority();
        return other == priority ? peer.interfaces().getFirst().bits() < self.bits() : other > priority;
    }

    private boolean anyPeer(Role inRole, long timeout, long now, Predicate<Peer> condition) {
        for (Peer peer : peers.values()) {
            if (peer.claim().role() == inRole && now - peer.heardAt() < timeout && condition.test(peer)) {
                return true;
            }
        }
        return false;
    }

    private Actions actions(Readiness readiness, long now) {
        long interval = role == Role.CANDIDATE ? CANDIDATE_INTERVAL : CLAIM_INTERVAL;
        // A new standby repeats its claim, because the holder may not have noticed the conflict. So does one beside a
        // rival.
        boolean isClaiming = role != Role.STANDBY
                || now - roleSince < HOLDER_TIMEOUT
                || rivals.values().stream().anyMatch(rival -> holds(rival, now));
        // Intervals begin at the same times for all addresses, so that their claims share a frame.
        boolean claims = isClaiming && Math.floorDiv(now, interval) != Math.floorDiv(claimedAt, interval);
        boolean probes = isProbeDue(readiness, now);
        boolean announces = isHolder() && isAnnouncementDue(readiness, now);
        claimedAt = claims ? now : claimedAt;
        probedAt = probes ? now : probedAt;
        unansweredProbes += probes && role == Role.CANDIDATE ? 1 : 0;
        announcedAt = announces ? now : announcedAt;
        long pause = switch (role) {
            case STANDBY -> CLAIM_INTERVAL;
            case CANDIDATE -> HANDOVER_CANDIDACY;
            case HOLDER -> interval - Math.floorMod(now, interval);
        };
        return new Actions(claims ? new Claim(role, priority) : null, probes, announces, pause);
    }

    private boolean isProbeDue(Readiness readiness, long now) {
        long age = now - probedAt;
        boolean checksForeign = foreign != null && age >= CLAIM_INTERVAL / 2;
        return switch (role) {
            case STANDBY -> checksForeign && !anyPeer(Role.HOLDER, HOLDER_TIMEOUT, now, peer -> !mayPreempt(peer, now));
            case CANDIDATE -> age >= CANDIDACY / 2;
            case HOLDER ->
                (checksForeign && foreignHost().isEmpty())
                        || age >= (readiness.hasQuorum() ? IDLE_INTERVAL : PROBE_INTERVAL_WITHOUT_QUORUM);
        };
    }

    /** A holder without a quorum is silent at rest, because its neighbours may reach a better holder that it cannot hear. */
    private boolean isAnnouncementDue(Readiness readiness, long now) {
        if (priority == Readiness.STOPPING || (foreign != null && !readiness.isLeader())) {
            return false;
        }
        long age = now - announcedAt;
        return now - contestedAt < (readiness.hasQuorum() ? PEER_RETENTION : ANNOUNCING_WITHOUT_QUORUM)
                ? age >= ANNOUNCEMENT_INTERVAL
                : readiness.hasQuorum() && age >= IDLE_ANNOUNCEMENT_INTERVAL;
    }
}
