/** The Deployment controller. */
@NullMarked
package io.kvorum.controllers.deployment;

import org.jspecify.annotations.NullMarked;
