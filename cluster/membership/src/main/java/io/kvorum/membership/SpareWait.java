package io.kvorum.membership;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.ReplacementPolicy.Opening;
import io.kvorum.pki.ServerToken;
import io.kvorum.supervisor.MemberList;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** Keeps a host outside its cluster until that has a seat for it. Used by the starting thread. */
public final class SpareWait {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final ReplacementPolicy policy;
    private final Past past;
    private final Runnable onSpare;
    private final Consumer<String> onWait;

    private boolean isSpare;

    /** The host's earlier part in the site. */
    public enum Past {
        NONE,
        /** It lets the other spares go first. */
        REMOVED,
        /** It joins at once only if the successor has its Node, because the vacant seats belong to the servers that have one. */
        SUPERSEDED
    }

    /** The state of the cluster. */
    private enum Answer {
        VACANT,
        OCCUPIED,
        TAKEN,
        REFUSED,
        NONE
    }

    /**
     * @param onSpare runs once, when it is clear that the host does not join at once
     * @param onWait receives the host's state, repeatedly
     */
    public SpareWait(ReplacementPolicy policy, Past past, Runnable onSpare, Consumer<String> onWait) {
        this.onSpare = onSpare;
        this.policy = policy;
        this.past = past;
        this.onWait = onWait;
    }

    private void becomeSpare() {
        if (!isSpare) {
            isSpare = true;
            onSpare.run();
        }
    }

    /** Returns true when the host should join, and false after a pause if no server responds. There is no timeout. */
    public boolean await(JoinSettings settings, String node) throws InterruptedException {
        boolean wasRemoved = past == Past.REMOVED;
        if (wasRemoved) {
            becomeSpare();
        }
        long takenNanos = System.nanoTime();
        while (true) {
            Answer answer = ask(settings, node);
            Opening opening = answer == Answer.VACANT ? Opening.VACANT : Opening.OCCUPIED;
            if (answer != Answer.VACANT && answer != Answer.OCCUPIED) {
                takenNanos = System.nanoTime();
            } else if (!isSpare
                    || System.nanoTime() - takenNanos
                            >= policy.delayOfSpare(opening, settings.isOfWitness(), wasRemoved)
                                    .toNanos()) {
                return true;
            } else {
                onWait.accept("this host is a spare, and joins unless the missing server returns soon");
            }
            Thread.sleep(isSpare ? INTERVAL : INTERVAL.dividedBy(10));
            if (answer == Answer.NONE) {
                return false;
            }
        }
    }

    private Answer ask(JoinSettings settings, String node) {
        String path = "%s?node=%s&witness=%b".formatted(MemberList.SEAT_PATH, node, settings.isOfWitness());
        String refusal = "";
        for (Map.Entry<URI, ServerToken> server : ServerJoin.tokens(settings).entrySet()) {
            try {
                ServerClient client =
                        TrustedCluster.find(server.getKey(), server.getValue()).client();
                MemberList.Offer offer = client.get(path, MemberList.Offer.class);
                if (past == Past.SUPERSEDED && !offer.known()) {
                    becomeSpare();
                }
                return offer.vacant() ? Answer.VACANT : Answer.OCCUPIED;
            } catch (ServerRequestFailed e) {
                if (e.status() == MemberList.SPARE_STATUS) {
                    becomeSpare();
                    onWait.accept(
                            settings.isOfWitness()
                                    ? "this witness joins when the site has an even number of servers and no witness that runs"
                                    : "this host is a spare. It takes the place of a server that fails, and may be on or off until then");
                    return Answer.TAKEN;
                }
                if (e.status() == 404 || (e.isPermanent() && !isSpare)) { // The join decides, or reports the error.
                    return Answer.VACANT;
                }
                if (e.isRejection() && refusal.isEmpty()) {
                    refusal = TrustedCluster.isOfOtherCluster(e)
                            ? server.getKey()
                                    + " belongs to another cluster; to join that, uninstall this host and install it again"
                            : e.reason();
                }
            }
        }
        onWait.accept("%s for its cluster: %s"
                .formatted(
                        isSpare ? "this host is a spare, and waits" : "waiting",
                        refusal.isEmpty() ? "no server responds" : refusal));
        return refusal.isEmpty() ? Answer.NONE : Answer.REFUSED;
    }
}
