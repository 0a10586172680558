package io.kvorum.snapshot.catalogue;

/**
 * The parameters for saving a snapshot.
 *
 * @param prefix the first part of its name
 * @param node the node that saves it, which is the second part
 * @param tokenHash identifies the cluster's token; empty if unknown
 */
public record SaveOptions(String prefix, String node, boolean isCompressed, String tokenHash) {}
