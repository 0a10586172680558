package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;

/** Matches a pod's tolerations against a node's taints. Pure functions. */
public final class Tolerations {
    private Tolerations() {}

    public static boolean tolerate(List<Toleration> tolerations, Taint taint) {
        for (Toleration toleration : tolerations) { // no stream: the scheduler calls this per pod and node
            if (tolerates(toleration, taint)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if the toleration matches the taint. An empty effect matches all effects; an empty key with {@code Exists} matches
     * all taints.
     */
    public static boolean tolerates(Toleration toleration, Taint taint) {
        String effect = text(toleration.getEffect());
        if (!effect.isEmpty() && !effect.equals(text(taint.getEffect()))) {
            return false;
        }
        String key = text(toleration.getKey());
        if (!key.isEmpty() && !key.equals(text(taint.getKey()))) {
            return false;
        }
        String operator = text(toleration.getOperator());
        return switch (operator) {
            case "Exists" -> true;
            case "", "Equal" -> !key.isEmpty() && text(toleration.getValue()).equals(text(taint.getValue()));
            default -> false;
        };
    }

    private static String text(String value) {
        return value == null ? "" : value;
    }
}
