/** Roles and their bindings. */
@NullMarked
package io.kvorum.kinds.rbac;

import org.jspecify.annotations.NullMarked;
