package io.kvorum.kubelet.server.metrics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cgroup's I/O statistics for one disk, with cAdvisor's names. Pure.
 *
 * @param device the major and minor number, such as {@code 8:0}
 */
record DiskReadings(String device, SortedMap<String, Double> values) {
    private static final Map<String, String> UNIFIED = Map.of(
            "rbytes", "container_fs_reads_bytes_total",
            "wbytes", "container_fs_writes_bytes_total",
            "rios", "container_fs_reads_total",
            "wios", "container_fs_writes_total");

    /** Parses lines such as {@code 8:0 rbytes=4096 wbytes=0 rios=1 wios=0 dbytes=0 dios=0}. */
    static List<DiskReadings> ofUnified(String text) {
        List<DiskReadings> readings = new ArrayList<>();
        for (String line : text.lines().toList()) {
            String[] words = line.strip().split(" ");
            SortedMap<String, Double> values = new TreeMap<>();
            for (String word : words) {
                int equals = word.indexOf('=');
                String name = equals < 0 ? null : UNIFIED.get(word.substring(0, equals));
                if (name != null) {
                    values.put(name, Double.parseDouble(word.substring(equals + 1)));
                }
            }
            if (!values.isEmpty()) {
                readings.add(new DiskReadings(words[0], values));
            }
        }
        return readings;
    }

    /** Parses lines such as {@code 8:0 Read 4096}, first for bytes, then for operations. */
    static List<DiskReadings> ofSeparate(String bytes, String operations) {
        SortedMap<String, SortedMap<String, Double>> byDevice = new TreeMap<>();
        collect(bytes, "_bytes_total", byDevice);
        collect(operations, "_total", byDevice);
        return byDevice.entrySet().stream()
                .map(each -> new DiskReadings(each.getKey(), each.getValue()))
                .toList();
    }

    private static void collect(String text, String ending, SortedMap<String, SortedMap<String, Double>> byDevice) {
        for (String line : text.lines().toList()) {
            String[] words = line.strip().split(" ");
            if (words.length == 3 && (words[1].equals("Read") || words[1].equals("Write"))) {
                String name = "container_fs_" + (words[1].equals("Read") ? "reads" : "writes") + ending;
                byDevice.computeIfAbsent(words[0], fresh -> new TreeMap<>()).put(name, Double.valueOf(words[2]));
            }
        }
    }

    /** Maps {@code 8:0} to {@code /dev/sda}, using {@code /proc/partitions}. */
    static Map<String, String> devices(String partitions) {
        Map<String, String> devices = new HashMap<>();
        for (String line : partitions.lines().skip(2).toList()) {
            String[] words = line.strip().split("\\s+");
            if (words.length == 4) {
                devices.put(words[0] + ":" + words[1], "/dev/" + words[3]);
            }
        }
        return devices;
    }
}
