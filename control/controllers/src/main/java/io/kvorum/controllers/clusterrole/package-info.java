/** Aggregates ClusterRoles. */
@NullMarked
package io.kvorum.controllers.clusterrole;

import org.jspecify.annotations.NullMarked;
