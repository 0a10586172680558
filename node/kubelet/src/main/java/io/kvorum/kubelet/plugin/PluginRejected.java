package io.kvorum.kubelet.plugin;

/** The kubelet rejects a plugin permanently. The message is also sent to the plugin. */
public final class PluginRejected extends RuntimeException {
    public PluginRejected(String message) {
        super(message);
    }
}
