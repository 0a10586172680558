package io.kvorum.process;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the host's {@code lvm}. A failure is a {@link CommandFailed}. Stateless. */
public final class Lvm {
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** LVM reads every block device, and would wait without end for a frozen replicated volume. */
    private static final String FILTER = "--config=devices{filter=[\"r|^/dev/drbd17...$|\"]}";

    private Lvm() {}

    public static String run(Object... arguments) {
        List<String> words = Stream.of(List.of("lvm"), List.of(arguments), List.of(FILTER))
                .flatMap(List::stream)
                .map(String::valueOf)
                .toList();
        return new Command(words, "", DEADLINE).runOrThrow();
    }

    /** Returns the free bytes of each volume group. */
    public static Map<String, Long> freeBytes() {
        return sizes("vgs", "--options=vg_name,vg_free");
    }

    /** Returns 0 if the group has no such logical volume. */
    public static long volumeBytes(String group, String name) {
        return sizes("lvs", "--options=lv_name,lv_size", group).getOrDefault(name, 0L);
    }

    private static Map<String, Long> sizes(String... arguments) {
        return run(Stream.concat(Stream.of(arguments), Stream.of("--noheadings", "--nosuffix", "--units=b"))
                        .toArray())
                .lines()
                .map(line -> line.strip().split(" +", -1))
                .filter(fields -> fields.length == 2 && fields[1].matches("\\d{1,18}"))
                .collect(Collectors.toMap(fields -> fields[0], fields -> Long.valueOf(fields[1]), Math::min));
    }
}
