package io.kvorum.kubelet.plugin;

import java.nio.file.Path;
import java.util.List;

/** Registers and deregisters the plugins of one type. Not thread-safe. */
public interface PluginHandler {
    /** The plugin type in the registration. */
    String type();

    /**
     * Idempotent.
     *
     * @param endpoint the socket of the plugin itself
     * @param versions the protocol versions that it supports
     * @throws PluginRejected if a retry cannot succeed
     */
    void add(String name, Path endpoint, List<String> versions);

    void remove(String name);
}
