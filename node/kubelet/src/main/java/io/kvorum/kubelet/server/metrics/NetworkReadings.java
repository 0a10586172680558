package io.kvorum.kubelet.server.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Parses the per-interface counters of {@code /proc/PID/net/dev}. Pure. */
record NetworkReadings(String device, SortedMap<String, Double> values) {
    private static final List<String> COLUMNS = List.of(
            "container_network_receive_bytes_total",
            "container_network_receive_packets_total",
            "container_network_receive_errors_total",
            "container_network_receive_packets_dropped_total");
    private static final int SENT = 8;

    /** Excludes the loopback interface. */
    static List<NetworkReadings> parse(String text) {
        List<NetworkReadings> readings = new ArrayList<>();
        for (String line : text.lines().skip(2).toList()) {
            int colon = line.indexOf(':');
            String device = colon < 0 ? "lo" : line.substring(0, colon).strip();
            String[] numbers = line.substring(colon + 1).strip().split("\\s+");
            if (!device.equals("lo") && numbers.length > SENT + COLUMNS.size()) {
                SortedMap<String, Double> values = new TreeMap<>();
                for (int i = 0; i < COLUMNS.size(); i++) {
                    String received = COLUMNS.get(i);
                    values.put(received, Double.parseDouble(numbers[i]));
                    values.put(received.replace("receive", "transmit"), Double.parseDouble(numbers[SENT + i]));
                }
                readings.add(new NetworkReadings(device, values));
            }
        }
        return readings;
    }
}
