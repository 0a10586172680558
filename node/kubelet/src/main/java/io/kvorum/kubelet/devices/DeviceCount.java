package io.kvorum.kubelet.devices;

/** How many devices of a resource there are, and how many of them work. */
public record DeviceCount(int all, int healthy) {}
