package io.kvorum.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.client.ServerJson;
import io.kvorum.supervisor.MemberList;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Pins the JSON that nodes and commands of the previous release send and expect. */
class JoinMessagesTest {

    @Test
    void memberListHasEtcdsFieldsAndUnsignedIds() {
        var voter =
                new MemberList.Member(new BigInteger("ffffffffffffffff", 16), "a", List.of("p"), List.of("c"), false);
        var learner = new MemberList.Member(BigInteger.ONE, "", List.of(), List.of(), true);

        assertWireForm(
                new MemberList("ab", List.of(voter, learner)),
                "{'clusterID':'ab','members':[{'ID':18446744073709551615,'name':'a','peerURLs':['p'],'clientURLs':['c']},"
                        + "{'ID':1,'name':'','peerURLs':[],'clientURLs':[],'isLearner':true}]}");
    }

    @Test
    void joinRequestHasAHexadecimalId() {
        assertWireForm(
                new MemberList.JoinRequest("n", "ff", "n-1", List.of("p"), List.of("c")),
                "{'node':'n','ID':'ff','name':'n-1','peerURLs':['p'],'clientURLs':['c']}");
    }

    @Test
    void sharedSettingsMayBeMissing() {
        assertWireForm(
                new ServerJoin.SharedSettings(Map.of("f", "v"), "m"),
                "{'KvorumCriticalFlags':{'f':'v'},'KvorumAgentTokenMark':'m'}");
        assertThat(ServerJson.read("{\"ClusterDNS\":1}".getBytes(UTF_8), ServerJoin.SharedSettings.class))
                .isEqualTo(new ServerJoin.SharedSettings(Map.of(), ""));
    }

    private static void assertWireForm(Object message, String json) {
        byte[] expected = json.replace('\'', '"').getBytes(UTF_8);
        assertThat(new String(ServerJson.write(message), UTF_8)).isEqualTo(new String(expected, UTF_8));
        assertThat(ServerJson.read(expected, message.getClass())).isEqualTo(message);
    }
}
