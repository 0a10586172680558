package io.kvorum.drbd;

import io.kvorum.replication.DeviceState;
import io.kvorum.replication.DeviceState.Disk;
import io.kvorum.replication.DeviceState.Link;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A device's entry in {@code /proc/drbd}.
 *
 * @param hasIdleRequests true if open requests wait for neither the disk nor the peer; never with an {@linkplain DrbdModule#untestedVersion() untested module}
 */
record DeviceStatus(DeviceState state, int percent, long outOfSyncBytes, boolean hasIdleRequests) {
    static final Path FILE = Path.of("/proc/drbd");
    private static final Pattern ENTRY = Pattern.compile(
            "(?m)^ *(\\d+): cs:(\\w+) ro:(\\w+)/(\\w+) ds:(\\w+)/(\\w+) . ([rs]).*\\n.* lo:(?<local>-?\\d+) pe:(?<peer>-?\\d+) .* ap:(?<open>-?\\d+) .* oos:(?<oos>\\d+)(?:\\n\\s*\\[[^:]*: *(?<percent>\\d+))?");

    /** Returns the configured devices by minor number. */
    static Map<Integer, DeviceStatus> read() throws IOException {
        return parse(text());
    }

    /** Returns the file's content; empty without the module. */
    static String text() throws IOException {
        try {
            return Files.readString(FILE);
        } catch (NoSuchFileException _) {
            return "";
        }
    }

    static Map<Integer, DeviceStatus> parse(String text) {
        boolean hasKnownCounters = DrbdModule.untestedVersion(text).isEmpty();
        Map<Integer, DeviceStatus> devices = new HashMap<>();
        for (Matcher entry = ENTRY.matcher(text); entry.find(); ) {
            var state = new DeviceState(
                    link(entry.group(2)),
                    entry.group(3).equals("Primary"),
                    entry.group(4).equals("Primary"),
                    disk(entry.group(5)),
                    disk(entry.group(6)),
                    entry.group(7).equals("s"));
            devices.put(
                    Integer.valueOf(entry.group(1)),
                    new DeviceStatus(
                            state,
                            entry.group("percent") == null ? 0 : Integer.parseInt(entry.group("percent")),
                            Long.parseLong(entry.group("oos")) << 10,
                            hasKnownCounters
                                    && Long.parseLong(entry.group("open"))
                                            > Long.parseLong(entry.group("local"))
                                                    + Long.parseLong(entry.group("peer"))));
        }
        return devices;
    }

    private static Link link(String name) {
        return switch (name) {
            case "StandAlone" -> Link.STANDALONE;
            case "Connected" -> Link.CONNECTED;
            case "VerifyS", "VerifyT" -> Link.VERIFYING;
            default -> name.contains("Sync") || name.startsWith("WFBitMap") ? Link.RESYNCHRONIZING : Link.CONNECTING;
        };
    }

    private static Disk disk(String name) {
        return switch (name) {
            case "UpToDate" -> Disk.UP_TO_DATE;
            case "Consistent" -> Disk.CONSISTENT;
            case "Outdated" -> Disk.OUTDATED;
            case "Inconsistent", "Attaching", "Negotiating" -> Disk.INCONSISTENT;
            case "Diskless", "Failed" -> Disk.FAILED;
            default -> Disk.UNKNOWN;
        };
    }
}
