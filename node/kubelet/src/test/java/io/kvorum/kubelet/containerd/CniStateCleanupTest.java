package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CniStateCleanupTest {
    @TempDir
    Path directory;

    private Path results;
    private Path addresses;
    private CniStateCleanup records;

    @BeforeEach
    void makeDirectories() throws IOException {
        results = Files.createDirectories(directory.resolve("results"));
        addresses = Files.createDirectories(directory.resolve("networks/cbr0"));
        records = new CniStateCleanup(directory);
    }

    @Test
    void missingAndDamagedReservationsAreRestored() throws IOException {
        Files.write(addresses.resolve("10.42.0.7"), new byte[] {-1, 0});

        records.reserve("10.42.0.7", "a");
        records.reserve("10.42.0.8", "b");
        records.reserve("", "host-network");

        assertThat(addresses.resolve("10.42.0.7")).content().isEqualTo("a\r\neth0");
        assertThat(addresses.resolve("10.42.0.8")).content().isEqualTo("b\r\neth0");
        assertThat(addresses.toFile().list()).hasSize(2);
    }

    @Test
    void resultsThatAPowerCutLeftEmptyAreRemoved() throws IOException {
        Path whole = Files.writeString(results.resolve("cbr0-1-eth0"), "{\"kind\": \"cniCacheV1\"}");
        Files.writeString(results.resolve("cbr0-2-eth0"), "");
        Files.writeString(results.resolve("cni-loopback-2-lo"), "\0\0\0\0");
        Files.writeString(results.resolve("cbr0-3-eth0"), "{\"kind\": \"cniCa\0\0");

        records.removeUnreadableResults();

        assertThat(results).isDirectoryContaining(file -> file.equals(whole));
        assertThat(results.toFile().list()).hasSize(1);
    }

    @Test
    void addressesAreReleasedAndTheLastReservedIpIsKept() throws IOException {
        Files.writeString(addresses.resolve("10.42.0.7"), "");
        Files.writeString(addresses.resolve("10.42.0.8"), "2d1f\r\neth0");
        Files.writeString(addresses.resolve("last_reserved_ip.0"), "10.42.0.8");
        Files.writeString(addresses.resolve("lock"), "");

        records.freeAddresses();

        assertThat(addresses.toFile().list()).containsExactlyInAnyOrder("last_reserved_ip.0", "lock");
    }

    @Test
    void aHostThatNeverHadAPodHasNothingToCleanUp() {
        CniStateCleanup none = new CniStateCleanup(directory.resolve("missing"));
        none.removeUnreadableResults();
        none.freeAddresses();

        assertThat(directory.resolve("missing")).doesNotExist();
    }
}
