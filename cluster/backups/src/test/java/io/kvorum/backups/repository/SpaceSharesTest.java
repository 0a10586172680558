package io.kvorum.backups.repository;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SpaceSharesTest {
    private static final long MIB = 1 << 20;

    @Test
    void aNodeLeavesTheOthersRoomForAnotherBackup() {
        var shares = new SpaceShares(900 * MIB);
        shares.add("server", "shop", 100 * MIB);
        shares.add("agent", "shop", 0);
        shares.charge("agent", "shop", 790 * MIB);

        assertThatThrownBy(() -> shares.charge("agent", "shop", 20 * MIB))
                .hasMessageContaining("the node agent has used its share");
        shares.charge("server", "shop", 100 * MIB);
    }

    @Test
    void aNamespaceLeavesRoomForAnotherOnTheSameNode() {
        var shares = new SpaceShares(1000 * MIB);
        shares.add("h1", "shop", 0);
        shares.add("h1", "tenant", 0);

        assertThatThrownBy(() -> shares.charge("h1", "tenant", 990 * MIB)).hasMessageContaining("the namespace tenant");
    }
}
