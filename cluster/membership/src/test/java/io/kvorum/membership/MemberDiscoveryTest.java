package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.MemberId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MemberDiscoveryTest {
    private static final byte[] SECRET = "of these servers".getBytes(StandardCharsets.US_ASCII);
    private static final long CLUSTER = 0xfedc_ba98_7654_3210L;

    private final List<String> heard = new ArrayList<>();
    private final MemberDiscovery search = new MemberDiscovery(
            announcement(CLUSTER, 1, "10.0.0.1"),
            SECRET,
            () -> new Leadership(0, null, false),
            (member, address) -> heard.add(member + " " + address.getHostString()));

    private static MemberAnnouncement announcement(long cluster, long member, String address) {
        return new MemberAnnouncement(cluster, new MemberId(member), new InetSocketAddress(address, 2380));
    }

    private void hear(MemberAnnouncement announcement, byte[] secret) {
        byte[] bytes = announcement.sealed(secret);
        search.heard(bytes, bytes.length);
    }

    @Test
    void anAnnouncementFromTheSameClusterIsAccepted() {
        hear(announcement(CLUSTER, 2, "10.0.0.2"), SECRET);
        hear(announcement(CLUSTER, 3, "fd00:0:0:0:0:0:0:3"), SECRET);

        assertThat(heard).containsExactly(new MemberId(2) + " 10.0.0.2", new MemberId(3) + " fd00:0:0:0:0:0:0:3");
    }

    @Test
    void anAnnouncementWithoutTheServersSecretIsIgnored() {
        hear(announcement(CLUSTER, 2, "10.0.0.2"), "guessed".getBytes(StandardCharsets.US_ASCII));

        assertThat(heard).isEmpty();
    }

    @Test
    void ownAnnouncementsAndThoseOfOtherClustersAreIgnored() {
        hear(announcement(7, 2, "10.0.0.2"), SECRET);
        hear(announcement(CLUSTER, 1, "10.0.0.1"), SECRET);

        assertThat(heard).isEmpty();
    }

    @Test
    void aTamperedAnnouncementIsIgnored() {
        byte[] good = announcement(CLUSTER, 2, "10.0.0.2").sealed(SECRET);
        assertThat(good.length).isLessThan(MemberAnnouncement.MAX_BYTES);
        for (int at = 0; at < good.length; at++) {
            byte[] changed = good.clone();
            changed[at] ^= 1;
            search.heard(changed, changed.length);
        }
        search.heard(good, good.length - 1);
        search.heard(new byte[0], 0);

        assertThat(heard).isEmpty();
    }

    @Test
    void theBroadcastAddressCoversANetworkOfAnySize() throws Exception {
        assertThat(broadcast("10.84.0.41", 24)).isEqualTo("10.84.0.255");
        assertThat(broadcast("192.168.17.5", 20)).isEqualTo("192.168.31.255");
        assertThat(broadcast("10.1.2.3", 8)).isEqualTo("10.255.255.255");
        assertThat(Segment.broadcast(InetAddress.ofLiteral("fd00::1").getAddress(), 64))
                .isEmpty();
    }

    private static String broadcast(String address, int prefixLength) throws Exception {
        return Segment.broadcast(InetAddress.ofLiteral(address).getAddress(), prefixLength)
                .orElseThrow()
                .getHostAddress();
    }

    @Test
    void membersWithoutALeaderDiscoverEachOther() throws Exception {
        var atFirst = new LinkedBlockingQueue<MemberId>();
        var atSecond = new LinkedBlockingQueue<MemberId>();
        var place = new InetSocketAddress("127.255.255.255", FreePorts.port());
        try (MemberDiscovery first = searching(1, atFirst);
                MemberDiscovery second = searching(2, atSecond)) {
            first.callInto(place);
            first.start();
            second.callInto(place);
            second.start();

            assertThat(atFirst.poll(20, TimeUnit.SECONDS)).isEqualTo(new MemberId(2));
            assertThat(atSecond.poll(20, TimeUnit.SECONDS)).isEqualTo(new MemberId(1));
        }
    }

    @Test
    void announcementsAreReceivedAgainAfterTheSocketWasClosed() throws Exception {
        var atFirst = new LinkedBlockingQueue<MemberId>();
        var place = new InetSocketAddress("127.255.255.255", FreePorts.port());
        try (MemberDiscovery first = searching(1, atFirst);
                MemberDiscovery second = searching(2, new LinkedBlockingQueue<>())) {
            first.callInto(place);
            first.start();
            first.closeSocket();
            second.callInto(place);
            second.start();

            assertThat(atFirst.poll(20, TimeUnit.SECONDS)).isEqualTo(new MemberId(2));
        }
    }

    private static MemberDiscovery searching(long member, BlockingQueue<MemberId> found) {
        return new MemberDiscovery(
                announcement(CLUSTER, member, "127.0.0.1"),
                SECRET,
                () -> new Leadership(0, null, false),
                (other, address) -> found.add(other));
    }
}
