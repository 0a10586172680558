package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.kvorum.jraft.wire.AddressBook;
import io.kvorum.jraft.wire.MemberInstances;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.PeerNetwork;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.jraft.wire.StoredClusterId;
import io.kvorum.raft.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForwardedReadTest {
    @TempDir
    Path directory;

    private final List<Member> three = List.of(TestMember.voter(1), TestMember.voter(2), TestMember.voter(3));
    private final PeerSecurity plain = new PeerSecurity.PlainOnLoopback();

    private TestMember start(Member member) {
        return TestMember.start(TestMember.config(directory.resolve(member.id().toString()), member, three, plain));
    }

    @Test
    void followerDoesNotForwardTheReadOfAnotherMember() throws Exception {
        Member third = three.getLast();
        var addresses = new AddressBook(directory.resolve("addresses"), third.id(), third.peerAddress());
        try (TestMember first = start(three.get(0));
                TestMember second = start(three.get(1));
                var timers = Executors.newSingleThreadScheduledExecutor();
                var network = new PeerNetwork(
                        third.id(),
                        third.peerAddress(),
                        plain,
                        timers,
                        addresses,
                        new StoredClusterId(directory.resolve("cluster"), first.log.clusterId(), three),
                        new MemberInstances(directory.resolve("instances"), third.id()))) {
            first.write("one");
            second.awaitEntry("one");
            var follower = PeerName.of(three.get(first.leads() ? 1 : 0));
            var client = new PeerClient(network);
            client.awaitFirstConnection(follower, TestMember.SOON);
            var read = ReadIndexRequest.newBuilder()
                    .setGroupId(PeerRpcFactory.GROUP)
                    .setServerId(PeerName.of(third).toString())
                    .setPeerId(follower.toString())
                    .addEntries(ByteString.EMPTY)
                    .build();

            Message response = client.ask(follower, read, TestMember.SOON).get();
            client.shutdown();
            timers.shutdownNow();

            ErrorResponse error =
                    response instanceof ReadIndexResponse index ? index.getErrorResponse() : (ErrorResponse) response;
            assertThat(error.getErrorCode()).isEqualTo(RaftError.EPERM.getNumber());
            assertThat(error.getErrorMsg()).isEqualTo("this member is not the leader");
        }
    }
}
