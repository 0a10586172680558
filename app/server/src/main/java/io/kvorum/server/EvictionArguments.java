package io.kvorum.server;

import io.kvorum.kubelet.config.Amount;
import io.kvorum.kubelet.config.EvictionSettings;
import io.kvorum.kubelet.config.Signal;
import io.kvorum.kubelet.config.Threshold;
import io.kvorum.kubelet.image.ImageRules;
import io.kvorum.model.GoDuration;
import io.kvorum.model.OperatorError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What {@code --kubelet-arg eviction-...} and {@code image-gc-...} mean to our node agent. Stateless. */
final class EvictionArguments {
    private static final String HARD = "eviction-hard";
    private static final String SOFT = "eviction-soft";
    private static final String SOFT_GRACE = "eviction-soft-grace-period";
    private static final String RECLAIM = "eviction-minimum-reclaim";

    private EvictionArguments() {}

    /**
     * Hard thresholds that are given replace all usual ones, as upstream.
     *
     * @throws OperatorError when a value makes no sense
     */
    static EvictionSettings evictions(EvictionSettings usual, KubeletSettings arguments) {
        List<Threshold> thresholds = new ArrayList<>(
                arguments.has(HARD)
                        ? thresholds(HARD, arguments, Map.of())
                        : usual.thresholds().stream()
                                .filter(threshold -> threshold.grace().isEmpty())
                                .toList());
        Map<Signal, Duration> graces = pairs(SOFT_GRACE, arguments, "=", GoDuration::parse);
        thresholds.addAll(thresholds(SOFT, arguments, graces));
        if (arguments.has(RECLAIM)) {
            Map<Signal, Optional<Amount>> more = pairs(RECLAIM, arguments, "=", EvictionArguments::amount);
            thresholds.replaceAll(threshold -> threshold.reclaiming(
                    more.getOrDefault(threshold.signal(), Optional.empty()).orElse(Amount.NONE)));
        } else {
            // which is an argument of its own, in K3s too
            Map<Signal, Amount> more = new EnumMap<>(Signal.class);
            usual.thresholds().forEach(threshold -> more.put(threshold.signal(), threshold.reclaim()));
            thresholds.replaceAll(
                    threshold -> threshold.reclaiming(more.getOrDefault(threshold.signal(), Amount.NONE)));
        }
        return new EvictionSettings(
                thresholds,
                arguments.duration("eviction-pressure-transition-period", usual.transition()),
                longestGrace(arguments, usual.longestGrace()));
    }

    /** A negative one leaves it to the pods. */
    private static Duration longestGrace(KubeletSettings arguments, Duration usual) {
        String name = "eviction-max-pod-grace-period";
        boolean isOpen = arguments.text(name, "").startsWith("-");
        return isOpen
                ? Duration.ofSeconds(Integer.MAX_VALUE)
                : Duration.ofSeconds(whole(name, arguments, (int) usual.toSeconds()));
    }

    private static List<Threshold> thresholds(String name, KubeletSettings arguments, Map<Signal, Duration> graces) {
        List<Threshold> thresholds = new ArrayList<>();
        pairs(name, arguments, "<", EvictionArguments::amount)
                .forEach((signal, least) -> least.ifPresent(amount -> {
                    Optional<Duration> grace = Optional.ofNullable(graces.get(signal));
                    if (name.equals(SOFT) && grace.isEmpty()) {
                        throw arguments.wrong(
                                SOFT_GRACE,
                                "given for %s too, such as %s=1m30s".formatted(signal.text(), signal.text()),
                                arguments.text(SOFT_GRACE, ""),
                                null);
                    }
                    thresholds.add(new Threshold(signal, amount, Amount.NONE, grace));
                }));
        return thresholds;
    }

    /** Parts such as {@code memory.available<100Mi}, separated by commas. */
    private static <T> Map<Signal, T> pairs(
            String name, KubeletSettings arguments, String separator, Function<String, T> parser) {
        Map<Signal, T> pairs = new EnumMap<>(Signal.class);
        for (String part : arguments.text(name, "").split(",")) {
            if (part.isBlank()) {
                continue;
            }
            String[] words = part.strip().split(separator, 2);
            Optional<Signal> signal = Signal.of(words[0].strip());
            if (words.length < 2 || signal.isEmpty()) {
                String known = Arrays.stream(Signal.values()).map(Signal::text).collect(Collectors.joining(", "));
                throw arguments.wrong(name, "one of %s, \"%s\" and a value".formatted(known, separator), part, null);
            }
            try {
                pairs.put(signal.get(), parser.apply(words[1].strip()));
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw arguments.wrong(name, "a size, a share such as 5% or a duration such as 1m", part, e);
            }
        }
        return pairs;
    }

    /** Empty for 0 % and 100 %, by which upstream's users switch a threshold off. */
    private static Optional<Amount> amount(String text) {
        if (!text.endsWith("%")) {
            return Optional.of(Amount.of(KubeletArguments.bytes(text)));
        }
        double percent = Double.parseDouble(text.substring(0, text.length() - 1));
        if (!(percent >= 0 && percent <= 100)) {
            throw new IllegalArgumentException("not a share");
        }
        return percent == 0 || percent == 100 ? Optional.empty() : Optional.of(Amount.percent(percent));
    }

    /** @throws OperatorError when a value makes no sense */
    static ImageRules images(ImageRules usual, KubeletSettings arguments) {
        int high = whole("image-gc-high-threshold", arguments, usual.highPercent());
        int low = whole("image-gc-low-threshold", arguments, Math.min(high, usual.lowPercent()));
        if (low > high || high > 100) {
            throw arguments.wrong(
                    "image-gc-low-threshold", "at most image-gc-high-threshold, which is " + high, "" + low, null);
        }
        return new ImageRules(high, low, arguments.duration("minimum-image-ttl-duration", usual.minimumAge()));
    }

    private static int whole(String name, KubeletSettings arguments, int otherwise) {
        String text = arguments.text(name);
        try {
            int value = text == null ? otherwise : Integer.parseInt(text);
            if (value >= 0) {
                return value;
            }
        } catch (NumberFormatException e) {
            throw arguments.wrong(name, "a number", String.valueOf(text), e);
        }
        throw arguments.wrong(name, "a number of at least 0", String.valueOf(text), null);
    }
}
