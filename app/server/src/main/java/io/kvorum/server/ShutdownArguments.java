package io.kvorum.server;

import io.kvorum.kubelet.config.ShutdownSettings;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the kubelet's settings for graceful node shutdown; an invalid value is an {@link io.kvorum.model.OperatorError}. Stateless. */
final class ShutdownArguments {
    private static final String TOTAL = "shutdown-grace-period";
    private static final String CRITICAL = "shutdown-grace-period-critical-pods";
    private static final String BY_PRIORITY = "shutdown-grace-period-by-pod-priority";
    private static final Pattern PRIORITY = Pattern.compile("\\bpriority=(-?\\d{1,10})\\b");
    private static final Pattern SECONDS = Pattern.compile("\\bshutdownGracePeriodSeconds=(\\d{1,9})\\b");

    private ShutdownArguments() {}

    static ShutdownSettings shutdown(KubeletSettings arguments) {
        Duration total = arguments.duration(TOTAL, Duration.ZERO);
        Duration critical = arguments.duration(CRITICAL, Duration.ZERO);
        String byPriority = arguments.text(BY_PRIORITY, "");
        if (!byPriority.isEmpty()) {
            if (!total.isZero()) {
                throw arguments.wrong(
                        TOTAL,
                        "left out when shutdownGracePeriodByPodPriority is set",
                        arguments.text(TOTAL, ""),
                        null);
            }
            return new ShutdownSettings(periods(byPriority, arguments), true);
        }
        if (total.isNegative()) {
            throw arguments.wrong(TOTAL, "0s or more", arguments.text(TOTAL, ""), null);
        }
        if (critical.isNegative() || critical.compareTo(total) > 0) {
            throw arguments.wrong(CRITICAL, "between 0s and shutdownGracePeriod", arguments.text(CRITICAL, ""), null);
        }
        return arguments.has(TOTAL) ? ShutdownSettings.of(total, critical) : ShutdownSettings.DEFAULT;
    }

    /** @param text such as <code>{priority=0,shutdownGracePeriodSeconds=30},{...}</code> */
    private static SortedMap<Integer, Duration> periods(String text, KubeletSettings arguments) {
        SortedMap<Integer, Duration> periods = new TreeMap<>();
        for (String entry : text.split("(?<=}),")) {
            Matcher priority = PRIORITY.matcher(entry);
            Matcher seconds = SECONDS.matcher(entry);
            if (!priority.find() || !seconds.find()) {
                throw arguments.wrong(BY_PRIORITY, "a list of priority and shutdownGracePeriodSeconds", entry, null);
            }
            periods.put(
                    Math.clamp(Long.parseLong(priority.group(1)), Integer.MIN_VALUE, Integer.MAX_VALUE),
                    Duration.ofSeconds(Long.parseLong(seconds.group(1))));
        }
        return periods;
    }
}
