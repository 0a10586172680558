package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.StepByStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** PostgreSQL on a replicated volume under seeded faults. The guests' disks lose unflushed data at a power cut. */
@Tag("volumes")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(StepByStep.class)
class VolumeFaultsTest {
    @RegisterExtension
    static final Lab LAB = new Lab("volf", "10.89.156", 3).withLoopDisks();

    private static final Pattern ONLY = Pattern.compile(System.getProperty("site.only", ""), Pattern.CASE_INSENSITIVE);
    private static final List<VolumeFaults.Kind> KINDS = Stream.of(VolumeFaults.Kind.values())
            .filter(kind -> ONLY.matcher(kind.name()).find())
            .toList();

    private static GuestSite site;
    private static Ledger ledger;

    @BeforeAll
    static void start() {
        assertThat(KINDS).as("the kinds that --only selects").isNotEmpty();
        site = new GuestSite(LAB);
        site.begin("");
        site.deployDatabase("replicated");
        ledger = new Ledger(site, "h2", "h3");
        awaitRecovery();
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(ledger).ifPresent(Ledger::close);
    }

    private static void awaitRecovery() {
        site.awaitNodes();
        ledger.awaitCommit("h2", "h3");
        site.awaitHealthy();
    }

    @Test
    @Order(1)
    void noFaultLosesAnAcknowledgedCommit() {
        long seed = Long.getLong("test.seed", System.nanoTime() % 1_000_000);
        var random = new Random(seed);
        List<VolumeFaults.Kind> deck = new ArrayList<>();
        for (int number = 1; number <= Integer.getInteger("site.faults", 100); number++) {
            if (deck.isEmpty()) {
                deck.addAll(KINDS);
                Collections.shuffle(deck, random);
            }
            VolumeFaults.Kind kind = deck.removeLast();
            System.out.printf(
                    "%tT seed %d, fault %d: %s, owner %s, %d commits%n",
                    System.currentTimeMillis(), seed, number, kind, site.owner(), ledger.commits());
            new VolumeFaults(site, ledger, site.owner(), site.peer(), random).inject(kind);
            awaitRecovery();

            assertThat(ledger.missing()).as(site::evidence).isEmpty();
            site.assertCopiesEqual();
        }
    }

    @Test
    @Order(0)
    void aTargetThatLosesPowerGetsTheBlocksThatItHadNotFlushed() {
        var faults = new VolumeFaults(site, ledger, site.owner(), site.peer(), new Random(0));
        faults.outdatePeer();
        // The database's commits would flush the target's disk.
        site.inVolume(GuestSite.CLAIM, "fsfreeze --freeze ..");
        faults.heal();
        site.await(faults.peer(), "grep -E \"sync'ed: *[1-6][0-9]\" /proc/drbd");
        LAB.powerOff(faults.peer());
        site.inVolume(GuestSite.CLAIM, "fsfreeze --unfreeze ..");

        site.powerOn(faults.peer());

        awaitRecovery();
        site.assertCopiesEqual();
        assertThat(site.on(faults.peer(), "dmesg")).contains("FullSync");
        site.await(faults.peer(), "! ls %s/*/unflushed-resync".formatted(GuestSite.COPIES));
    }

    @Test
    @Order(2)
    void aHostOnWhichAFlushHangsRebootsAndServesWithoutItsPeer() {
        String owner = site.owner();
        String peer = site.peer();
        String boot = site.bootId(owner);
        site.run("kubectl label node %s kvorum.io/automatic-reboot=false".formatted(owner));
        hangAFlush(owner);
        LAB.powerOff(peer);
        awaitMessage("reboot this host");

        site.run("kubectl label node %s kvorum.io/automatic-reboot-".formatted(owner));

        awaitMessage("this host will reboot");
        ledger.awaitCommit(owner);
        assertThat(site.bootId(owner)).isNotEqualTo(boot);
        assertThat(site.on(owner, "cat /var/log/kvorum.1")).contains("rebooting this host");
        site.powerOn(peer);
        awaitRecovery();
        assertThat(ledger.missing()).isEmpty();
        site.assertCopiesEqual();
    }

    @Test
    @Order(2)
    void aPreviousOwnerOnWhichAFlushHangsRebootsAndGetsACurrentCopy() {
        String owner = site.owner();
        String peer = site.peer();
        String boot = site.bootId(owner);
        hangAFlush(owner);
        LAB.cut(owner, peer, "h1");
        ledger.awaitCommit(peer);

        LAB.heal(owner);

        site.awaitState(GuestSite.CLAIM, "Healthy");
        assertThat(site.bootId(owner)).isNotEqualTo(boot);
        awaitRecovery();
        assertThat(ledger.missing()).isEmpty();
        site.assertCopiesEqual();
    }

    /** Completes a flush on the disk while the device is suspended, as if the link had failed at that moment. */
    private static void hangAFlush(String owner) {
        site.inVolume(
                GuestSite.CLAIM,
                "fsfreeze --freeze ..; dmsetup suspend --nolockfs copies; sync /dev/drbd17000 >/dev/null 2>&1 &");
        site.await(owner, "grep ' ap:1 ' /proc/drbd");
        // The command may wait for a write of the metadata.
        site.on(owner, "drbdsetup-84 suspend-io 17000 >/dev/null 2>&1 &");
        site.await(owner, "grep ' C s' /proc/drbd");
        site.on(owner, "dmsetup resume copies");
        site.await(owner, "grep ' lo:0 ' /proc/drbd");
    }

    private static void awaitMessage(String text) {
        site.until(
                "the message '%s'".formatted(text),
                () -> site.volume(GuestSite.CLAIM).path("message").asString("").contains(text));
    }

    @Test
    @Order(3)
    void commitsAreLostIfTheArbiterIsBypassed() {
        var faults = new VolumeFaults(site, ledger, site.owner(), site.peer(), new Random(0));
        LAB.cut(faults.owner(), faults.peer(), "h1");
        site.await(faults.owner(), "grep -q ' C s' /proc/drbd; drbdsetup-84 resume-io 17000");
        ledger.awaitCommit(faults.owner());
        ledger.awaitCommit(faults.peer());
        faults.heal();
        awaitRecovery();

        assertThat(ledger.missing()).isNotEmpty();
    }
}
