package io.kvorum.kubelet.plugin;

import io.grpc.Status;
import io.kvorum.model.EnvironmentFailed;

/** A call to a plugin failed. The message includes the plugin's error. */
public final class PluginFailed extends EnvironmentFailed {
    PluginFailed(String owner, String call, Status status) {
        super("%s: %s: %s".formatted(owner, call, words(status)));
    }

    private static String words(Status status) {
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            return "no response; check that its pod is running on this node";
        }
        return status.getDescription() == null ? status.getCode().name() : status.getDescription();
    }
}
