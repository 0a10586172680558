/** Devices and their claims. */
@NullMarked
package io.kvorum.kinds.resource;

import org.jspecify.annotations.NullMarked;
