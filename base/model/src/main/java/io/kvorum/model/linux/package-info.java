/** Linux calls and kernel statistics that Java has no API for. */
@NullMarked
package io.kvorum.model.linux;

import org.jspecify.annotations.NullMarked;
