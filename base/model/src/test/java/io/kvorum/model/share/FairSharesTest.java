package io.kvorum.model.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairSharesTest {
    private final FairShares shares = new FairShares("test", 3, 3);
    private final List<String> evicted = new ArrayList<>();

    @Test
    void oneNamespaceUsesTheWholeBudgetUntilAnotherClientNeedsIt() {
        for (int i = 0; i < 4; i++) {
            assertThat(hold("system:serviceaccount:shop:a" + i)).isEqualTo(i < 3);
        }

        assertThat(hold("alice")).isTrue();
        assertThat(evicted).containsExactly("system:serviceaccount:shop:a2");
    }

    @Test
    void addressWithTheMostClaimsLosesItsOldest() {
        admit("192.0.2.1", 1);
        for (int port = 1; port <= 4; port++) {
            admit("192.0.2.2", port);
        }

        assertThat(evicted).containsExactly("192.0.2.2:1", "192.0.2.2:2");
    }

    @Test
    void manyAddressesEvictNeitherLoopbackNorAuthenticatedClients() {
        for (int i = 1; i <= 3; i++) {
            hold("alice");
            admit("127.0.0.1", i);
        }
        for (int i = 1; i <= 5; i++) {
            admit("192.0.2." + i, 1);
        }

        assertThat(evicted).containsExactly("192.0.2.1:1", "192.0.2.2:1");
    }

    @Test
    void onlyUsersThatAllNodesHaveInCommonGetASharePerAddress() {
        var first = new ClientKey(ClientKey.Kind.ADDRESS, "192.0.2.1");
        var second = new ClientKey(ClientKey.Kind.ADDRESS, "192.0.2.2");

        assertThat(ClientKey.ofUser("system:kube-proxy", first))
                .isNotEqualTo(ClientKey.ofUser("system:kube-proxy", second));
        assertThat(ClientKey.ofUser("alice", first)).isEqualTo(ClientKey.ofUser("alice", second));
    }

    private boolean hold(String user) {
        return shares.claim(() -> false, () -> evicted.add(user)).hold(ClientKey.ofUser(user), 1);
    }

    private void admit(String address, int port) {
        shares.admit(
                ClientKey.ofAddress(new InetSocketAddress(address, port)), () -> evicted.add(address + ":" + port));
    }
}
