package io.kvorum.status.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.status.doctor.check.CheckResult.Status;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.HostFacts;
import io.kvorum.status.doctor.facts.NodeFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HostChecksTest {
    private static final long GIB = 1L << 30;
    private static final Instant DUE = Instant.parse("2026-03-01T12:00:00Z");
    private static final Fact<List<NodeFacts>> NO_NODES = Fact.of(List.of());

    @Test
    void slowFsyncIsReportedWithAQuotedDirectory() {
        assertThat(HostChecks.fsync(withFsync(10)).status()).isEqualTo(Status.PASSED);
        Finding finding = HostChecks.fsync(withFsync(11)).findings().getFirst();
        assertThat(finding.severity()).isEqualTo(Finding.Severity.WARNING);
        assertThat(finding.command()).contains("cp -aT '/it'\\''s $(here)' ");
        assertThat(HostChecks.fsync(withFsync(101)).findings().getFirst().severity())
                .isEqualTo(Finding.Severity.ERROR);
    }

    @Test
    void checksOfAnUnreachableServerAreReportedAsSkipped() {
        var hosts = withFsync(1);
        hosts.put("b", Fact.unknown("no response"));
        assertThat(List.of(HostChecks.fsync(hosts), HostChecks.snapshots(hosts)))
                .allSatisfy(result -> {
                    assertThat(result.status()).isEqualTo(Status.SKIPPED);
                    assertThat(result.skipped()).containsExactly("b: no response");
                });
    }

    @Test
    void diskCheckRequiresTenPercentAndOneGibibyteFree() {
        assertThat(HostChecks.disk(withFree(10 * GIB, 100 * GIB), NO_NODES).status())
                .isEqualTo(Status.PASSED);
        assertThat(HostChecks.disk(withFree(9 * GIB, 100 * GIB), NO_NODES).findings())
                .hasSize(1);
        assertThat(HostChecks.disk(withFree(GIB / 2, 2 * GIB), NO_NODES).findings())
                .hasSize(1);
    }

    @Test
    void lowMemoryIsMeasuredOrTakenFromTheNodeCondition() {
        var nodes = Fact.of(List.of(new NodeFacts("agent", "", "", "", List.of("MemoryPressure"))));
        assertThat(HostChecks.memory(withFree(GIB / 8, 2 * GIB), nodes).findings())
                .extracting(Finding::node)
                .containsExactly("a", "agent");
    }

    @Test
    void snapshotIsOverdueOnlyIfTheServerExistedWhenItWasDue() {
        Instant before = DUE.minusSeconds(1);
        assertThat(snapshots(true, null, DUE.plusSeconds(1))).isEqualTo(Status.PASSED);
        assertThat(snapshots(true, DUE, before)).isEqualTo(Status.PASSED);
        assertThat(snapshots(true, null, before)).isEqualTo(Status.FAILED);
        assertThat(snapshots(true, before, before)).isEqualTo(Status.FAILED);
        assertThat(snapshots(false, null, DUE.plusSeconds(1))).isEqualTo(Status.FAILED);
    }

    @Test
    void externalDatastoreHasNoFsyncOrSnapshotCheck() {
        assertThat(HostChecks.fsync(withFree(GIB, GIB)).status()).isEqualTo(Status.NOT_APPLICABLE);
        assertThat(HostChecks.snapshots(withFree(GIB, GIB)).status()).isEqualTo(Status.NOT_APPLICABLE);
    }

    private static Status snapshots(boolean isScheduled, @Nullable Instant newest, Instant joined) {
        return HostChecks.snapshots(
                        withDatastore(null, Fact.of(new HostFacts.Snapshots("/s", isScheduled, newest, DUE, joined))))
                .status();
    }

    private static SortedMap<String, Fact<HostFacts>> withFsync(int millis) {
        return withDatastore(Fact.of(new HostFacts.Fsync("/it's $(here)", Duration.ofMillis(millis))), null);
    }

    private static SortedMap<String, Fact<HostFacts>> withDatastore(
            @Nullable Fact<HostFacts.Fsync> fsync, @Nullable Fact<HostFacts.Snapshots> snapshots) {
        return new TreeMap<>(Map.of(
                "a", Fact.of(new HostFacts(Fact.unknown(""), Fact.unknown(""), Fact.unknown(""), fsync, snapshots))));
    }

    private static SortedMap<String, Fact<HostFacts>> withFree(long freeBytes, long totalBytes) {
        return new TreeMap<>(Map.of(
                "a",
                Fact.of(new HostFacts(
                        Fact.of(List.of(new HostFacts.Disk("/d", freeBytes, totalBytes))),
                        Fact.of(new HostFacts.Memory(freeBytes, totalBytes)),
                        Fact.unknown(""),
                        null,
                        null))));
    }
}
