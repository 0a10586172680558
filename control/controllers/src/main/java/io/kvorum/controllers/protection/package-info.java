/** Delays the deletion of claims and volumes until they are no longer in use. */
@NullMarked
package io.kvorum.controllers.protection;

import org.jspecify.annotations.NullMarked;
