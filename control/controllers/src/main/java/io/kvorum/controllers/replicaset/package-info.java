/** The ReplicaSet and ReplicationController controllers. */
@NullMarked
package io.kvorum.controllers.replicaset;

import org.jspecify.annotations.NullMarked;
