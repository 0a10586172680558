/** The other built-in admission plugins. */
@NullMarked
package io.kvorum.apiserver.admission.plugin;

import org.jspecify.annotations.NullMarked;
