package io.kvorum.kubelet.plugin;

import java.nio.file.Path;
import java.util.List;

/** Takes up the plugins of one type that register on this node, and drops them. One thread. */
public interface PluginHandler {
    /** As such plugins call themselves when they register. */
    String type();

    /**
     * Safe to repeat.
     *
     * @param endpoint where the plugin itself listens
     * @param versions of its protocol that it speaks
     * @throws PluginRefused when it cannot be used until somebody changes something
     */
    void add(String name, Path endpoint, List<String> versions);

    void remove(String name);
}
