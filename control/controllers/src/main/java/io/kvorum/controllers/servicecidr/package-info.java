/** The ServiceCIDR controller. */
@NullMarked
package io.kvorum.controllers.servicecidr;

import org.jspecify.annotations.NullMarked;
