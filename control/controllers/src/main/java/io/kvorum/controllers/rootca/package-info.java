/** Publishes the cluster's CA certificate in each namespace. */
@NullMarked
package io.kvorum.controllers.rootca;

import org.jspecify.annotations.NullMarked;
