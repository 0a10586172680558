package io.kvorum.drbd;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Logical volumes in an LVM volume group, managed with the host's {@code lvm}. One thread at a time. */
record LogicalVolumes(String group, String copyKey) implements BackingStorage {
    /** Returns the free bytes of each volume group. */
    static Map<String, Long> freeBytes() {
        return HostPrograms.isInstalled("lvm") ? sizes("vgs", "--options=vg_name,vg_free") : Map.of();
    }

    @Override
    public boolean exists(String part) {
        return Files.exists(device(part)) || size(part) > 0;
    }

    @Override
    public void allocate(String part, long bytes) {
        long size = size(part);
        if (size == 0) {
            lvm("lvcreate", "--yes", "--size", bytes + "b", "--name", name(part), group);
        } else if (size < bytes) {
            lvm("lvextend", "--size", bytes + "b", device(part));
        }
    }

    @Override
    public Path open(String part) {
        if (!Files.exists(device(part))) {
            lvm("lvchange", "--activate=y", device(part));
        }
        return device(part);
    }

    @Override
    public void close(String part) {}

    @Override
    public void rename(String part, String name) {
        lvm("lvrename", group, name(part), name(name));
    }

    @Override
    public void delete(String part) {
        if (exists(part)) {
            lvm("lvremove", "--yes", device(part));
        }
    }

    @Override
    public boolean isZeroed() {
        return false;
    }

    private long size(String part) {
        return sizes("lvs", "--options=lv_name,lv_size", group).getOrDefault(name(part), 0L);
    }

    private static Map<String, Long> sizes(String... arguments) {
        return lvm(Stream.concat(Stream.of(arguments), Stream.of("--noheadings", "--nosuffix", "--units=b"))
                        .toArray())
                .lines()
                .map(line -> line.strip().split(" +", -1))
                .filter(fields -> fields.length == 2 && fields[1].matches("\\d{1,18}"))
                .collect(Collectors.toMap(fields -> fields[0], fields -> Long.valueOf(fields[1]), Math::min));
    }

    /** LVM reads every block device, and would wait without end for a frozen volume. */
    private static String lvm(Object... arguments) {
        String filter = "--config=devices{filter=[\"r|^/dev/drbd17...$|\"]}";
        return HostPrograms.run(Stream.of(List.of("lvm"), List.of(arguments), List.of(filter))
                .flatMap(List::stream)
                .toArray());
    }

    private Path device(String part) {
        return Path.of("/dev", group, name(part));
    }

    private String name(String part) {
        return "kvorum_" + copyKey + "_" + part;
    }
}
