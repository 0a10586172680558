package io.kvorum.backups.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TokenKeysTest {
    private static final TokenKeys.Key CURRENT = new TokenKeys.Key("token-new", "", "own");
    private static final TokenKeys.Key OLD = new TokenKeys.Key("token-old", "", "own");
    private static final TokenKeys.Key OF_RELEASE_1_1 = TokenKeys.Key.parse("token-older", "writer:");
    private static final TokenKeys.Key OF_NEIGHBOUR = TokenKeys.Key.parse("token-other", "writer:@other");

    @Test
    void aClusterThatIsAloneRemovesAllOtherKeys() {
        assertThat(obsolete(Map.of("a", CURRENT, "b", OLD, "c", OF_RELEASE_1_1, "d", OF_NEIGHBOUR), Set.of()))
                .containsExactlyInAnyOrder("b", "c", "d");
    }

    @Test
    void aNeighbourKeepsItsKey() {
        assertThat(obsolete(Map.of("b", OLD, "d", OF_NEIGHBOUR), Set.of("other")))
                .containsExactly("b");
    }

    @Test
    void allKeysStayWhileANeighbourHasNoneOfItsOwn() {
        assertThat(obsolete(Map.of("b", OLD, "c", OF_RELEASE_1_1), Set.of("other")))
                .isEmpty();
    }

    @Test
    void aCopyOfTheClusterKeepsTheKeyThatOpensItsBackups() {
        var writer = new BackupWriter("copy", "", 0, Instant.EPOCH);
        var context = new BackupManifest.Context(writer, List.of(), List.of(), List.of(), "");
        var rival = new BackupManifest(1, "b", "cluster", 1, Instant.EPOCH, 1, true, List.of(), context);

        assertThat(obsolete(Map.of("b", OLD), Set.of(), rival)).isEmpty();
        assertThat(obsolete(Map.of("b", OLD, "e", new TokenKeys.Key("token-old", "copy", "own")), Set.of(), rival))
                .containsExactly("b");
    }

    private static List<String> obsolete(
            Map<String, TokenKeys.Key> keys, Set<String> others, BackupManifest... backups) {
        return new TokenKeys(keys)
                .obsolete(CURRENT, new BackupHistory(List.of(backups), BackupWriter.FIRST), others, Instant.EPOCH);
    }
}
