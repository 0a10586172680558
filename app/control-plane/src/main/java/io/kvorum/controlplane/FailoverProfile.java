package io.kvorum.controlplane;

import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.model.argument.ArgumentValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The states of {@code --edge-failover}. Heartbeats keep upstream's timings in all, because they also stop while Kvorum restarts. */
public enum FailoverProfile {
    /** Two or more servers confirm an outage within seconds. */
    DEFAULT,
    /** A single server does so too, and a longer grace period does not prevent it. */
    ON,
    /** Upstream's behaviour: every pod is evicted when its toleration expires. */
    OFF;

    public static FailoverProfile of(Optional<Boolean> flag) {
        return flag.map(isOn -> isOn ? ON : OFF).orElse(DEFAULT);
    }

    /** An administrator who extends the grace period wants pods to outlast short outages. */
    public boolean reportsOutages(Map<String, String> controllerArguments) {
        return switch (this) {
            case DEFAULT ->
                ControllerArguments.grace(controllerArguments).compareTo(ControllersConfig.NODE_MONITOR_GRACE) <= 0;
            case ON -> true;
            case OFF -> false;
        };
    }

    /** See {@link ControllersConfig.Tuning}. */
    public Set<Long> heldTolerationSeconds(Map<String, String> apiServerArguments) {
        NodeTolerationDefaults defaults = ApiSettings.tolerations(ArgumentValues.ofApiServer(apiServerArguments));
        return this == OFF
                ? Set.of()
                : Set.copyOf(List.of((long) defaults.notReadySeconds(), (long) defaults.unreachableSeconds()));
    }
}
