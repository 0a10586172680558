package io.kvorum.nodestate.history;

import java.util.Optional;

/**
 * The name and the cluster with which a node has run.
 *
 * @param name empty for a new node, and for a copied disk whose original has kept the name
 * @param serverCa the PEM text of the cluster's server CA, whose hash is in a full token
 * @param hasRunKubelet true if the kubelet has a client certificate
 */
public record NodeIdentity(Optional<String> name, Optional<String> serverCa, boolean hasRunKubelet) {}
