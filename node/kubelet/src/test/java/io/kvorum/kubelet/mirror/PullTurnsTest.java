package io.kvorum.kubelet.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.image.ImageVersion;
import io.kvorum.cri.ImageRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class PullTurnsTest {
    private static final String IMAGE = "till:1";
    private static final String DIGEST = "sha256:" + "a".repeat(64);
    private static final Holding.Content CONTENT =
            new Holding.Content(new ImageVersion(DIGEST, false), new ImageRecords.Target("", DIGEST), false, true, 0);

    private final Map<String, PullTurns> nodes = new TreeMap<>();
    private final Set<String> holders = ConcurrentHashMap.newKeySet();

    private List<PeerImages.Peer> othersOf(String node) {
        List<PeerImages.Peer> peers = new ArrayList<>();
        nodes.forEach((name, turns) -> {
            Holding.Turn turn = turns.of(IMAGE);
            if (!name.equals(node)) {
                peers.add(new PeerImages.Peer(
                        name, true, null, new Holding(holders.contains(name) ? CONTENT : null, turn)));
            }
        });
        return peers;
    }

    @RepeatedTest(5)
    void nodesThatStartTogetherDownloadOnce() throws Exception {
        List.of("h1", "h2", "h3").forEach(name -> nodes.put(name, new PullTurns(name)));
        var downloads = new AtomicInteger();
        List<Callable<String>> pulls = new ArrayList<>();
        nodes.forEach((name, turns) -> pulls.add(() -> {
            turns.run(IMAGE, () -> othersOf(name), () -> true, peers -> {
                if (peers.stream().allMatch(peer -> peer.holding().content() == null)) {
                    downloads.incrementAndGet();
                }
                holders.add(name);
            });
            return name;
        }));

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.invokeAll(pulls)).extracting(Future::resultNow).containsExactly("h1", "h2", "h3");
        }
        assertThat(downloads).hasValue(1);
    }

    @Test
    void theWaitEndsWithThePod() {
        var turns = new PullTurns("h1");
        var pulling = new PeerImages.Peer("h2", true, null, new Holding(null, Holding.Turn.PULLING));
        var checks = new AtomicInteger();

        assertThatThrownBy(() -> turns.run(IMAGE, () -> List.of(pulling), () -> checks.getAndIncrement() == 0, _ -> {}))
                .isInstanceOf(CancellationException.class);
        assertThat(turns.of(IMAGE)).isEqualTo(Holding.Turn.NONE);
    }
}
