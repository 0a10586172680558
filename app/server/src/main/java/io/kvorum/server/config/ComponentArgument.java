package io.kvorum.server.config;

/**
 * One supported key of a flag such as {@code --kube-apiserver-arg}. Immutable.
 *
 * @param name the key, or {@code key=value} if only that value is accepted because it describes fixed behaviour
 * @param defaultText empty for none
 */
record ComponentArgument(String name, String type, String defaultText, String help) {}
