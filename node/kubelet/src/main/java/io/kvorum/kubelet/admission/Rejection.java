package io.kvorum.kubelet.admission;

/** The reason and message with which the kubelet rejects a pod. */
public record Rejection(String reason, String message) {}
