/** The node's own way to whichever server answers. */
@NullMarked
package io.kvorum.serverconnection.balancer;

import org.jspecify.annotations.NullMarked;
