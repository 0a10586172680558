package io.kvorum.network.overlay;

/** The cluster-wide settings of the built-in pod network. */
public record FlannelSettings(OverlayConfig.Backend backend, boolean masqueradesIpv6, boolean usesExternalAddresses) {}
