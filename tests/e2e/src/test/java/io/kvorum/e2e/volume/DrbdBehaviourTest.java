package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Confirms the behaviour of DRBD that the rules in docs/decisions/replicated-volumes.md depend on. Both copies are in one guest, without Kvorum. */
@Tag("volumes")
class DrbdBehaviourTest {
    private static final String FUNCTIONS = """
            drbd() { drbdsetup-84 "$@"; }
            table() { echo "0 65536 linear /dev/ubdc $(($1 * 65536))"; }
            attach() {
              drbdmeta - v08 /dev/mapper/disk$1 internal apply-al
              drbd attach $1 /dev/mapper/disk$1 /dev/mapper/disk$1 internal --fencing=resource-and-stonith --c-plan-ahead=0 --resync-rate=250
            }
            link() { drbd connect r$1 127.0.0.$1:7789 127.0.0.$((3 - $1)):7789 --protocol=C --connect-int=1 --ping-timeout=100 --ko-count=0; }
            cut() { drbd disconnect 127.0.0.2:7789 127.0.0.1:7789 --force; }
            mute() { nft 'table inet test { chain in { type filter hook input priority 0; iif lo drop; }; }'; }
            write() { echo $1 | dd of=/dev/drbd1 bs=4096 conv=sync oflag=direct status=none; }
            stored() { dd if=/dev/mapper/disk$1 bs=4096 count=1 iflag=direct status=none | tr -d '\\0'; }
            """;

    @RegisterExtension
    final Lab lab = new Lab("drbd", "10.89.169", 1);

    private GuestSite site;

    @BeforeEach
    void connectTwoCopies() {
        site = new GuestSite(lab);
        site.boot("h1");
        run("""
                printf '%s\\n' '#!/bin/sh' '[ $1 = fence-peer ] || exit 0' 'echo $2 >>/run/fenced; exit 1' >/opt/helper
                chmod +x /opt/helper; touch /run/fenced
                printf /opt/helper >/sys/module/drbd/parameters/usermode_helper
                for n in 1 2; do
                  dmsetup create disk$n --table "$(table $n)"
                  drbdmeta --force - v08 /dev/mapper/disk$n internal create-md
                  drbd new-resource r$n; drbd new-minor r$n $n 0; attach $n; link $n
                done
                """);
        awaitDevice("1: cs:Connected");
        run("drbd new-current-uuid 1 --clear-bitmap");
        awaitDevice("2: .*UpToDate/UpToDate");
        run("drbd primary 1; write first");
    }

    private String run(String script) {
        return site.on("h1", FUNCTIONS + script);
    }

    private void awaitDevice(String pattern) {
        site.await("h1", "cat /proc/drbd; grep -q '" + pattern + "' /proc/drbd");
    }

    @Test
    void aLostLinkFreezesThePrimaryUntilItReturns() {
        run("cut");
        awaitDevice("1: .* C s");
        assertThat(site.await("h1", "grep . /run/fenced")).isEqualTo("r1");

        assertThat(run("link 2; write second; stored 2")).isEqualTo("second");
    }

    @Test
    void neitherAConnectedPromotionNorAGracefulDisconnectCallsTheFenceHandler() {
        run("drbd disconnect 127.0.0.2:7789 127.0.0.1:7789; write second");

        assertThat(run("stored 2")).isEqualTo("first");
        assertThat(run("cat /run/fenced")).isEmpty();
    }

    @Test
    void aFailedDiskIsNotFencedAndReturnsAsConsistentWithOldData() {
        run("dmsetup wipe_table --force --nolockfs disk1; write second");
        awaitDevice("1: .*Diskless/UpToDate");
        assertThat(run("cat /run/fenced")).isEmpty();

        run(
                "drbd down r1; dmsetup load disk1 --table \"$(table 1)\"; dmsetup resume disk1; drbd new-resource r1; drbd new-minor r1 1 0; attach 1");

        assertThat(run("drbd dstate 1; stored 1; stored 2").lines())
                .containsExactly("Consistent/DUnknown", "first", "second");
    }

    @Test
    void aFlushDoesNotWaitForThePeer() {
        run("dmsetup suspend --nolockfs disk2; (sync /dev/drbd1 && echo flushed) >/run/result 2>&1 &");

        assertThat(site.await("h1", "grep . /run/result")).isEqualTo("flushed");
    }

    @Test
    void resumingAfterADetachAcknowledgesAWriteThatThePeerLacks() {
        run("mute; (write second && echo acknowledged) >/run/result 2>&1 &");
        site.until("the local write", () -> run("stored 1").equals("second"));
        awaitDevice("1: .* C s");
        assertThat(run("cat /run/result")).isEmpty();

        run("drbd disconnect 127.0.0.1:7789 127.0.0.2:7789 --force; drbd detach 1 --force; drbd resume-io 1");

        assertThat(site.await("h1", "grep . /run/result")).isEqualTo("acknowledged");
        assertThat(run("stored 2")).isEqualTo("first");
    }

    @Test
    void theTargetOfAnInterruptedResynchronizationCannotBePromoted() {
        run("drbd invalidate 2");
        awaitDevice("2: cs:SyncTarget");

        assertThat(run("cut; ! drbd primary 2 2>&1")).contains("Need access to UpToDate data");
    }

    @Test
    void aFlushThatIsInFlightWhenAFreezeBeginsNeverCompletes() {
        run("dmsetup suspend --nolockfs disk1; sync /dev/drbd1 >/dev/null 2>&1 &");
        awaitDevice("lo:1 .* ap:1 ");
        run("cut");
        awaitDevice("1: .* C s");
        run("dmsetup resume disk1");
        awaitDevice("lo:0 .* ap:1 ");

        run("drbd resume-io 1; write second");

        assertThat(run("cat /proc/drbd; pgrep -r D -x sync")).contains("lo:0 pe:0 ua:0 ap:1 ");
    }

    @Test
    void aGracefulDisconnectFromAFailedDiskDoesNotFreeze() {
        run("dmsetup wipe_table --force --nolockfs disk2; write second");
        awaitDevice("1: .*UpToDate/Diskless");

        assertThat(run("drbd disconnect 127.0.0.1:7789 127.0.0.2:7789; dmesg")).doesNotContain("susp( 0 -> 1");
    }

    @Test
    void aGracefulDisconnectWithoutAResponseFreezes() {
        assertThat(run("mute; drbd disconnect 127.0.0.1:7789 127.0.0.2:7789; cat /proc/drbd"))
                .containsPattern("1: .*UpToDate/DUnknown +s");
    }
}
