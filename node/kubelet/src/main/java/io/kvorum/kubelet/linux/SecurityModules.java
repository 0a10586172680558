package io.kvorum.kubelet.linux;

/**
 * The state of the host's Linux security modules.
 *
 * @param ignoresSeLinux true if the host has SELinux, but its runtime may give containers no labels
 */
public record SecurityModules(boolean appArmor, boolean ignoresSeLinux) {}
