package io.kvorum.kubelet.plugin;

/** The kubelet rejects a plugin permanently. The message is also sent to the plugin. */
public final class PluginRefused extends RuntimeException {
    public PluginRefused(String message) {
        super(message);
    }
}
