package io.kvorum.kubelet.linux;

/** The Linux security modules that are enabled; both may be disabled. */
public record SecurityModules(boolean appArmor, boolean seLinux) {}
