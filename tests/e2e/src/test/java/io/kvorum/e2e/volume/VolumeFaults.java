package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.util.List;
import java.util.Random;

/** Injects one fault into a healthy volume, checks what must hold during it, and undoes it. */
record VolumeFaults(GuestSite site, Ledger ledger, String owner, String peer, Random random) {
    enum Kind {
        OWNER_POWER,
        PEER_POWER,
        BOTH_POWER,
        LINK,
        ONE_WAY_LINK,
        OWNER_ISOLATED,
        PEER_ISOLATED,
        SERVER_LINK,
        ALL_ISOLATED,
        OWNER_PAUSED,
        PEER_PAUSED,
        KVORUM_KILLED,
        OWNER_DISK,
        PEER_DISK,
        OWNER_DISK_HANGS,
        MEMORY,
        DURING_RESYNC
    }

    void inject(Kind kind) {
        Lab lab = site.lab;
        switch (kind) {
            case OWNER_POWER -> powerCycle(owner, peer);
            case PEER_POWER -> powerCycle(peer, owner);
            case BOTH_POWER -> cutBoth();
            case LINK -> {
                lab.cut(owner, peer);
                awaitAlone();
            }
            case ONE_WAY_LINK -> {
                lab.mute(any(), owner, peer);
                awaitAlone();
            }
            case OWNER_ISOLATED -> isolateOwner();
            case PEER_ISOLATED -> {
                lab.cut(peer, owner, "h1");
                ledger.awaitCommit(owner);
            }
            case SERVER_LINK -> cutServer();
            case ALL_ISOLATED -> {
                lab.cut(peer, "h1");
                lab.cut(owner, peer, "h1");
                site.until("frozen I/O", () -> site.deviceHas(owner, " C s"));
            }
            case OWNER_PAUSED -> pause(owner, peer);
            case PEER_PAUSED -> pause(peer, owner);
            case KVORUM_KILLED -> killKvorum(any());
            case OWNER_DISK -> failDisk(owner, peer);
            case PEER_DISK -> failDisk(peer, owner);
            case OWNER_DISK_HANGS -> hangDisk();
            case MEMORY -> exhaustMemory(any());
            case DURING_RESYNC -> interruptResynchronization();
        }
        heal();
    }

    void heal() {
        List.of(owner, peer).forEach(site.lab::heal);
    }

    private String any() {
        return random.nextBoolean() ? owner : peer;
    }

    private void awaitAlone() {
        site.awaitState(GuestSite.CLAIM, "Degraded");
        ledger.awaitCommit(owner, peer);
    }

    private void powerCycle(String victim, String survivor) {
        site.lab.powerOff(victim);
        ledger.awaitCommit(survivor);
        site.powerOn(victim);
    }

    private void cutBoth() {
        List<String> hosts = random.nextBoolean() ? List.of(owner, peer) : List.of(peer, owner);
        hosts.stream().map(site.lab::freezer).toList().forEach(Runnable::run);
        hosts.forEach(site.lab::powerOff);
        hosts.forEach(site::powerOn);
    }

    void isolateOwner() {
        site.lab.cut(owner, peer, "h1");
        ledger.awaitCommit(peer);
        // A killed process that waits for frozen I/O stays in the state D. The container's first process waits for it,
        // without a command line.
        site.until(
                "the end of the isolated pod",
                () -> site.attempt(owner, "pgrep -r R,S -f '^postgres[: ]'").exitCode() == 1);
    }

    private void cutServer() {
        String host = any();
        site.lab.cut(host, "h1");
        site.until(
                "a failed health check",
                () -> site.attempt(host, "grep 'health state' /var/log/kvorum | tail -n 1 | grep -v 'now=.SERVING'")
                                .exitCode()
                        == 0);
        ledger.awaitCommit(owner);
    }

    private void pause(String victim, String survivor) {
        signalKernel(victim, "STOP");
        ledger.awaitCommit(survivor);
        signalKernel(victim, "CONT");
    }

    /** The guest's other processes are traced, and a signal to them would crash it. */
    private void signalKernel(String host, String signal) {
        site.lab
                .exec(host, GuestSite.LIMIT, "pkill", "-" + signal, "--oldest", "^linux-")
                .expectSuccess();
    }

    private void killKvorum(String host) {
        site.killKvorum(host);
        ledger.awaitCommit(owner);
        if (random.nextBoolean()) {
            site.lab.cut(owner, peer);
            ledger.awaitCommit(host.equals(owner) ? peer : owner);
            heal();
        }
        site.startKvorum(host);
    }

    /** The disk comes back with its old data and metadata that show no failure. */
    private void failDisk(String victim, String survivor) {
        String freezes = "dmesg | grep 'susp( 0 -> 1' || true";
        String before = site.on(survivor, freezes);
        site.on(victim, "dmsetup wipe_table --force --nolockfs copies");
        site.until(
                "the record of the failed disk",
                () -> site.owner().equals(survivor)
                        && !site.volume(GuestSite.CLAIM).at("/copies/1/current").asBoolean(true));
        site.until("the end of the link", () -> site.deviceHas(survivor, "cs:StandAlone"));
        ledger.awaitCommit(survivor);
        assertThat(site.on(survivor, freezes).lines()).isSubsetOf(before.lines().toList());
        site.lab.powerOff(victim);
        site.powerOn(victim);
    }

    /** The disk completes its old requests after the failover, which must not disturb the host or the data. */
    private void hangDisk() {
        site.on(owner, "dmsetup suspend --nolockfs copies");
        site.until("the takeover", () -> site.owner().equals(peer));
        ledger.awaitCommit(peer);
        site.on(owner, "dmsetup resume copies");
    }

    private void exhaustMemory(String host) {
        site.on(
                host,
                "mount -o remount,size=2g /dev/shm; fallocate -l $(awk '/MemAvailable/ { print $2 - 160000 }' /proc/meminfo)K /dev/shm/ballast");
        writeBallast(120);
        ledger.awaitCommit(owner, peer);
        site.on(host, "rm /dev/shm/ballast");
    }

    private void writeBallast(int mebibytes) {
        site.inVolume(
                GuestSite.CLAIM,
                "dd if=/dev/urandom of=ballast bs=1M count=%d conv=fsync; rm ballast".formatted(mebibytes));
    }

    /** Leaves the peer disconnected. */
    void outdatePeer() {
        site.lab.cut(peer, owner, "h1");
        ledger.awaitCommit(owner);
        writeBallast(100);
    }

    private void interruptResynchronization() {
        outdatePeer();
        heal();
        site.until("a resynchronization", () -> site.deviceHas(peer, "SyncTarget"));
        if (random.nextInt(3) == 0) {
            site.lab.cut(owner, peer);
            ledger.awaitCommit(owner, peer);
        } else {
            String victim = any();
            site.lab.powerOff(victim);
            site.powerOn(victim);
        }
    }
}
