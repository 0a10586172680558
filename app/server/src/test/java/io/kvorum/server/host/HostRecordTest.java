package io.kvorum.server.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostRecordTest {
    private static final Hardware ORIGINAL = new Hardware("board", List.of("a", "b"), "10.0.0.1");

    @TempDir
    Path directory;

    @Test
    void onlyAnotherBoardOrOtherMacsWithAnotherAddressCountAsAMove() {
        on(ORIGINAL).save("h1");

        assertThat(List.of(
                        new Hardware("board", List.of("b", "c"), "10.0.0.2"),
                        new Hardware("board", List.of("c"), "10.0.0.1"),
                        new Hardware("", List.of(), "10.0.0.2")))
                .allMatch(host -> !on(host).hasMoved() && on(host).id().equals(ORIGINAL.id()));
        assertThat(List.of(
                        new Hardware("board", List.of("c"), "10.0.0.2"),
                        new Hardware("other", List.of("a"), "10.0.0.1")))
                .allMatch(host -> on(host).hasMoved() && !on(host).id().equals(ORIGINAL.id()));
    }

    @Test
    void copyThatStartsWithTheOriginalsAddressIsDetectedAtItsOwn() {
        on(ORIGINAL).save("h1");

        on(new Hardware("board", List.of("c"), "10.0.0.1")).save("h1");

        HostRecord copy = on(new Hardware("board", List.of("c"), "10.0.0.2"));
        assertThat(copy.hasMoved()).isTrue();
        copy.save("h1");
        assertThat(copy.hasMoved()).isFalse();
    }

    @Test
    void refusalAppliesToOneIdentity() {
        var _ = on(ORIGINAL).markCopy("till");

        on(ORIGINAL).rejectKnownCopy("office");
        assertThatThrownBy(() -> on(ORIGINAL).rejectKnownCopy("till")).hasMessageContaining("is a copy");
    }

    @Test
    void randomAndVirtualInterfacesAreIgnored() throws IOException {
        addInterface("eth0", "02:00:00:00:00:01", 0, true);
        addInterface("eth1", "02:00:00:00:00:02", 1, true);
        addInterface("cni0", "02:00:00:00:00:03", 3, false);

        assertThat(Hardware.read(directory, "192.0.2.1").macs()).containsExactly("02:00:00:00:00:01");
    }

    private void addInterface(String name, String mac, int assignment, boolean isPhysical) throws IOException {
        Path device = Files.createDirectories(directory.resolve("class/net/" + name));
        Files.writeString(device.resolve("address"), mac + "\n");
        Files.writeString(device.resolve("addr_assign_type"), assignment + "\n");
        Files.createDirectory(device.resolve(isPhysical ? "device" : "queues"));
    }

    private HostRecord on(Hardware host) {
        return new HostRecord(directory, () -> host);
    }
}
