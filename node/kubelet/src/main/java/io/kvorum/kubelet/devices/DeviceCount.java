package io.kvorum.kubelet.devices;

/** The total and the healthy number of devices of a resource. */
public record DeviceCount(int all, int healthy) {}
