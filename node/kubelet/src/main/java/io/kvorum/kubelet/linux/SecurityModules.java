package io.kvorum.kubelet.linux;

/** Which of the kernel's security modules are on; both may be off. */
public record SecurityModules(boolean appArmor, boolean seLinux) {}
