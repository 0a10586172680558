package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.HostFault;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.LoopDisk;
import java.time.Duration;

/** Applies faults to a site whose hosts have loop disks. */
record FaultInjector(Lab lab, Site site, ServerClocks clocks) {
    void begin(Fault fault) {
        String host = fault.hosts().getFirst();
        switch (fault.kind()) {
            case POWER_ONE, POWER_TWO, POWER_ALL -> site.powerOff(fault.hosts());
            case RESTART -> site.cluster().stop(host);
            case KILL -> site.run(host, "kill -KILL $(cat /run/lab/kvorum.pid)");
            case DISCONNECT -> lab.cut(host);
            case PARTITION -> lab.cut(host, Site.others(host).toArray(String[]::new));
            case PARTIAL_PARTITION -> lab.cut(host, fault.hosts().getLast());
            case FULL_DISK -> disk(host).fill();
            case CLOCK_JUMP -> clocks.setOffset(host, fault.clockOffset());
            case FINAL_REJECT, INPUT_DROP, WRONG_MTU, NO_NFT_EXPRESSIONS ->
                HostFault.valueOf(fault.kind().name()).begin(lab, host);
            case FILLING_DISK -> disk(host).fillExceptPercent(8);
        }
    }

    void end(Fault fault) {
        String host = fault.hosts().getFirst();
        switch (fault.kind()) {
            case POWER_ONE, POWER_TWO, POWER_ALL -> site.powerOn(fault.hosts());
            case RESTART, KILL -> {
                Await.until(
                        "the exit of the server",
                        Site.LIMIT,
                        () -> !site.cluster().isRunning(host));
                site.cluster().startAgain(host);
            }
            case DISCONNECT, PARTITION, PARTIAL_PARTITION -> lab.heal(host);
            case FULL_DISK, FILLING_DISK -> disk(host).free();
            case FINAL_REJECT, INPUT_DROP, WRONG_MTU, NO_NFT_EXPRESSIONS ->
                HostFault.valueOf(fault.kind().name()).end(lab, host);
            case CLOCK_JUMP -> clocks.setOffset(host, Duration.ZERO);
        }
    }

    private LoopDisk disk(String host) {
        return new LoopDisk(lab, host, "/var/lib/rancher");
    }
}
