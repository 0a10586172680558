package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImageReferences;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Lets one node of a site at a time pull an image, so that the uplink carries it once. A node announces that it is asking, and then asks
 * the others. It yields to one that is pulling, and to one with a lower name that is asking too. It waits for the decision of one with a
 * higher name. A node that does not respond counts as idle. Thread-safe.
 */
final class PullTurns {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration DECISION_INTERVAL = Duration.ofMillis(50);

    /** An agent could claim forever that it is pulling. */
    private static final Duration LONGEST_UNTRUSTED_WAIT = Duration.ofMinutes(15);

    interface Question {
        List<PeerImages.Peer> ask() throws InterruptedException;
    }

    interface Pull {
        /** @param peers the last responses */
        void run(List<PeerImages.Peer> peers) throws InterruptedException;
    }

    private record Claim(String image, AtomicReference<Holding.Turn> turn) {}

    private final String node;
    /** One for each pull of this node. Guarded by {@code this}. */
    private final List<Claim> claims = new ArrayList<>();

    PullTurns(String node) {
        this.node = node;
    }

    synchronized Holding.Turn of(String image) {
        String name = ImageReferences.fullName(image);
        return claims.stream()
                .filter(claim -> claim.image().equals(name))
                .map(claim -> claim.turn().get())
                .max(Holding.Turn::compareTo)
                .orElse(Holding.Turn.NONE);
    }

    void run(String image, Question question, BooleanSupplier isNeeded, Pull pull) throws InterruptedException {
        var claim = new Claim(ImageReferences.fullName(image), new AtomicReference<>(Holding.Turn.ASKING));
        synchronized (this) {
            claims.add(claim);
        }
        try {
            pull.run(await(claim, question, isNeeded));
        } finally {
            synchronized (this) {
                claims.remove(claim);
            }
        }
    }

    private List<PeerImages.Peer> await(Claim claim, Question question, BooleanSupplier isNeeded)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        String awaited = "";
        while (isNeeded.getAsBoolean()) {
            claim.turn().set(Holding.Turn.ASKING);
            List<PeerImages.Peer> peers = question.ask();
            if (hasPulled(peers, awaited)) {
                claim.turn().set(Holding.Turn.NONE); // The nodes that have waited copy at the same time.
                return peers;
            }
            boolean isPatient = System.nanoTime() - startNanos < LONGEST_UNTRUSTED_WAIT.toNanos();
            List<PeerImages.Peer> busy = peers.stream()
                    .filter(peer -> peer.holding().turn() != Holding.Turn.NONE && (isPatient || peer.isTrusted()))
                    .toList();
            if (busy.isEmpty() || of(claim.image()) == Holding.Turn.PULLING) {
                claim.turn().set(Holding.Turn.PULLING);
                return peers;
            }
            Optional<PeerImages.Peer> pulling = busy.stream()
                    .filter(peer -> peer.holding().turn() == Holding.Turn.PULLING)
                    .findFirst();
            awaited = pulling.map(PeerImages.Peer::name).orElse("");
            boolean yields = pulling.isPresent()
                    || busy.stream().anyMatch(peer -> peer.name().compareTo(node) < 0);
            claim.turn().set(yields ? Holding.Turn.NONE : Holding.Turn.ASKING);
            Thread.sleep(yields ? POLL_INTERVAL : DECISION_INTERVAL);
        }
        throw new CancellationException("cancelled while another node was pulling the image");
    }

    private static boolean hasPulled(List<PeerImages.Peer> peers, String name) {
        return peers.stream()
                .anyMatch(peer -> peer.name().equals(name)
                        && peer.holding().turn() == Holding.Turn.NONE
                        && peer.holding().content() != null);
    }
}
