package io.kvorum.e2e.site;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** One step of the soak test. The offset is for {@link Kind#CLOCK_JUMP}, and for hosts that boot before the router. */
record Fault(Kind kind, List<String> hosts, Duration length, Duration clockOffset) {
    enum Kind {
        /** No fault, so any problem is a false alarm. */
        IDLE(1, false),
        /** All clocks advance by weeks, and stay there. */
        DATE_JUMP(3, false),
        RESTORE_DRILL(1, false),
        SITE_SETTING(3, true),
        UPGRADE(3, true),
        /** The release does not start on one host. */
        FAILED_UPGRADE(3, true),
        /** The release starts, and breaks the pod network. */
        HARMFUL_UPGRADE(3, true),
        /** A host loses power during an upgrade. */
        INTERRUPTED_UPGRADE(3, true),
        POWER_ONE(1, true),
        POWER_TWO(2, true),
        POWER_ALL(3, true),
        /** The registry drops all packets while a host loses power, and until the site is complete again. */
        REGISTRY_AWAY(1, true),
        RESTART(1, true),
        KILL(1, true),
        /** The process gets SIGSTOP. */
        HANG(1, true),
        /** The host's link is down. */
        DISCONNECT(1, false),
        /** The host reaches the client, but no other server. */
        PARTITION(1, false),
        /** Two hosts do not reach each other, but both reach the third. */
        PARTIAL_PARTITION(2, false),
        FULL_DISK(1, false),
        CLOCK_JUMP(1, false),
        /** Pods must keep working behind this firewall. */
        FINAL_REJECT(1, false),
        /** A spare host starts with a copy of a running server's disk. */
        CLONE(1, false),
        /** A spare host creates another cluster with the same virtual IP while it is disconnected from the site. */
        SECOND_CLUSTER(1, false),
        /** A server is installed again with its name and its volumes, and without its Node being deleted. In the {@link YearSite}, a blank host replaces it. */
        REINSTALL(1, true),
        /** All hosts lose power, and boot before the DHCP server. */
        LATE_DHCP(3, true),
        /** The same, and the DHCP server has forgotten its leases. */
        NEW_LEASES(3, true),
        /** A running host gets another address. */
        NEW_LEASE(1, true),
        SWITCH_OFF(3, false),
        /** A host reboots while a device keeps sending datagrams to it. */
        UDP_REBOOT(1, true),
        FIREWALL_RELOAD(1, false),
        /** Docker is installed, and the server restarts. */
        DOCKER(1, true),
        INPUT_DROP(1, false),
        WRONG_MTU(1, false),
        NO_NFT_EXPRESSIONS(1, false),
        /** The disk has enough space left for the pods, but the status must warn. */
        FILLING_DISK(1, false);

        private final int hostCount;
        private final boolean stopsServers;

        Kind(int hostCount, boolean stopsServers) {
            this.hostCount = hostCount;
            this.stopsServers = stopsServers;
        }

        /** Returns true for the faults that leave every server running and connected, so that only a health check finds them. */
        boolean isSilent() {
            return compareTo(INPUT_DROP) >= 0;
        }

        /** Returns true for the faults that stop only Kvorum's process, during which the application must keep working. */
        boolean stopsOnlyTheProcess() {
            return this == RESTART || this == KILL || this == HANG;
        }

        boolean isOperatorAction() {
            return this == CLONE || this == SECOND_CLUSTER || this == REINSTALL;
        }

        /** Returns true for the steps that only the {@link YearSite} has. */
        boolean needsInstallation() {
            return compareTo(POWER_ONE) < 0;
        }

        /** Returns true for the steps during which no request may fail. */
        boolean isHarmless() {
            return compareTo(FAILED_UPGRADE) <= 0;
        }

        /** Returns true for the steps that must not cause a notification. */
        boolean isRoutine() {
            return compareTo(UPGRADE) <= 0;
        }

        /** Hosts with DHCP have no loop disks, except in the {@link YearSite}. */
        boolean isPossible(boolean hasDhcp) {
            return !needsInstallation()
                    && (hasDhcp
                            ? this != FULL_DISK && this != FILLING_DISK && !isOperatorAction()
                            : compareTo(LATE_DHCP) < 0 || compareTo(DOCKER) > 0);
        }
    }

    /** The longest one causes outages that must be notified. */
    private static final List<Integer> SECONDS = List.of(1, 5, 20, 45, 130);

    private static final List<Integer> OFFSET_MINUTES = List.of(-1440, -60, -2, 2, 60, 1440);

    /** Returns the kinds in random order, except those that need to stop a server that is not {@code stoppable}. */
    static List<Fault> round(Random random, List<String> stoppable) {
        List<Fault> faults = new ArrayList<>();
        for (Kind kind : shuffled(List.of(Kind.values()), random)) {
            List<String> hosts = shuffled(kind.stopsServers ? stoppable : Site.HOSTS, random);
            if (hosts.size() >= kind.hostCount) {
                int seconds = switch (kind) {
                    case IDLE, POWER_ALL, LATE_DHCP, NEW_LEASES -> SECONDS.getLast();
                    // Without the switch, no notification of a longer outage could leave the site.
                    case SWITCH_OFF, FINAL_REJECT -> 45;
                    case NEW_LEASE, UDP_REBOOT, DOCKER, CLONE, SECOND_CLUSTER, REINSTALL -> SECONDS.getFirst();
                    case RESTORE_DRILL, SITE_SETTING, UPGRADE, FAILED_UPGRADE, HARMFUL_UPGRADE -> SECONDS.getFirst();
                    case INTERRUPTED_UPGRADE -> random.nextInt(1, 90);
                    default ->
                        kind.isSilent()
                                ? SECONDS.getLast()
                                : shuffled(SECONDS, random).getFirst();
                };
                Duration offset =
                        Duration.ofMinutes(shuffled(OFFSET_MINUTES, random).getFirst());
                faults.add(new Fault(kind, hosts.subList(0, kind.hostCount), Duration.ofSeconds(seconds), offset));
            }
        }
        return faults;
    }

    private static <T> List<T> shuffled(List<T> values, Random random) {
        List<T> copy = new ArrayList<>(values);
        Collections.shuffle(copy, random);
        return copy;
    }

    @Override
    public String toString() {
        String offset = kind == Kind.CLOCK_JUMP ? " by %d min".formatted(clockOffset.toMinutes()) : "";
        return "%s of %s%s for %d s".formatted(kind, hosts, offset, length.toSeconds());
    }
}
