package io.kvorum.kubelet.plugin;

/** A plugin cannot be used on this node until somebody changes something; the text goes to the plugin, too. */
public final class PluginRefused extends RuntimeException {
    public PluginRefused(String message) {
        super(message);
    }
}
